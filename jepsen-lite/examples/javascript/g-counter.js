#!/usr/bin/env node
// g-counter: each node adds up its own deltas, and keeps telling the others its sum. It keeps no files, so test it
// with --in-memory.
"use strict";

const node = require("./node.js");

let own = 0;
const ofPeers = new Map();

setInterval(() => node.peers.forEach((peer) => node.send(peer, { type: "share", sum: own })), 200);

node.run({
  add({ delta }) {
    own += delta;
  },
  read: () => ({ value: [...ofPeers.values()].reduce((a, b) => a + b, own) }),
  share({ sum }, src) {
    // Messages overtake each other. A sum only grows, so the larger one is newer.
    ofPeers.set(src, Math.max(ofPeers.get(src) ?? 0, sum));
  },
});
