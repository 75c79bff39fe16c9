#!/usr/bin/env node
// broadcast: a node sends each message to its neighbours until they confirm it. It keeps no files, so test it with
// --in-memory.
"use strict";

const node = require("./node.js");

const messages = new Set();
// For each neighbour, the messages that it may lack.
const unconfirmed = new Map();

function learn(message) {
  if (!messages.has(message)) {
    messages.add(message);
    unconfirmed.forEach((pending) => pending.add(message));
  }
}

setInterval(() => {
  for (const [neighbour, pending] of unconfirmed) {
    if (pending.size > 0) {
      node.send(neighbour, { type: "gossip", messages: [...pending] });
    }
  }
}, 100);

node.run({
  topology({ topology }) {
    topology[node.id].forEach((neighbour) => unconfirmed.set(neighbour, new Set(messages)));
  },
  broadcast({ message }) {
    learn(message);
  },
  read: () => ({ messages: [...messages] }),
  gossip(body, src) {
    body.messages.forEach(learn);
    node.send(src, { type: "confirm", messages: body.messages });
  },
  confirm(body, src) {
    body.messages.forEach((message) => unconfirmed.get(src)?.delete(message));
  },
});
