// Finds the first syntax error of a policy. IAM also rejects an object with a duplicate name, which JSON allows.

import { syntaxError as jsonError } from './json_syntax.js';

/** In valid JSON: a string, with its colon if it is a name, or a brace. */
const TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]/g;

/**
 * The message has the line and the column. `offset` is the index in the text.
 * @param {string} text
 * @returns {{ offset: number, message: string } | undefined}
 */
export function syntaxError(text) {
  const error = jsonError(text);
  return error ? { offset: error.offset, message: `This is not JSON. ${error.message}` } : duplicateName(text);
}

/** @param {string} text Valid JSON. */
function duplicateName(text) {
  /** @type {Set<string>[]} */
  const objects = [];
  for (const { 0: token, 1: string, 2: colon, index: offset } of text.matchAll(TOKEN)) {
    if (token === '{') objects.push(new Set());
    if (token === '}') objects.pop();
    if (!colon) continue;
    const [names, name] = [objects[objects.length - 1], JSON.parse(string)];
    if (names.has(name)) {
      const lines = text.slice(0, offset).split('\n');
      return { offset, message: `Line ${lines.length}, column ${Array.from(lines[lines.length - 1]).length + 1}: ${string} occurs twice.` };
    }
    names.add(name);
  }
  return undefined;
}
