#!/usr/bin/env node
// unique-ids: 122 random bits need neither a file nor another node.
"use strict";

const { randomUUID } = require("node:crypto");
const node = require("./node.js");

node.run({
  generate: () => ({ id: randomUUID() }),
});
