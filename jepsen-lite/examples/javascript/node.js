// The plain protocol, without ticks. The tester runs programs that use this file in real time.
"use strict";

const readline = require("node:readline");

const node = {
  id: null,
  peers: [],

  send(dest, body) {
    console.log(JSON.stringify({ src: node.id, dest, body }));
  },

  // Calls handlers[type](body, src). A message with a msg_id is answered with the fields that its handler returns.
  run(handlers) {
    const init = ({ node_id, node_ids }) => {
      node.id = node_id;
      node.peers = node_ids.filter((id) => id !== node_id);
    };
    readline
      .createInterface({ input: process.stdin })
      .on("line", (line) => {
        const { src, body } = JSON.parse(line);
        const handler = body.type === "init" ? init : handlers[body.type];
        const response = handler
          ? { type: `${body.type}_ok`, ...handler(body, src) }
          : { type: "error", code: 10, text: `unknown type ${body.type}` };
        if ("msg_id" in body) {
          node.send(src, { ...response, in_reply_to: body.msg_id });
        }
      })
      .on("close", () => process.exit());
  },
};

module.exports = node;
