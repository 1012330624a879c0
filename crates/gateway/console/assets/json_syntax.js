// Finds the first syntax error in a JSON value. JSON.parse has no position in some browsers.

/** A string up to its end or its first fault, a word, or any other character. */
const TOKEN = /"(?:[ !#-[\]-\uffff]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*(")?|[\w.+-]+|[^ \t\r\n]/g;
const SCALAR = /^(true|false|null|-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?)$/;
const [VALUE, NAME, COLON, NEXT] = ['a value', 'a name in double quotes', 'a colon', 'a comma'];

/**
 * The message has the line and the column, from 1. `offset` is the index in the text.
 * @param {string} text
 * @returns {{ offset: number, message: string } | undefined}
 */
export function syntaxError(text) {
  /** @type {(offset: number, cause: string) => { offset: number, message: string }} */
  const at = (offset, cause) => {
    const lines = text.slice(0, offset).split('\n');
    return { offset, message: `Line ${lines.length}, column ${Array.from(lines[lines.length - 1]).length + 1}: ${cause}.` };
  };
  if (text.startsWith('\ufeff')) return at(0, 'remove the byte order mark, an invisible character that many programs reject');
  /** @type {string[]} */
  const closers = [];
  let [expected, previous, previousIndex] = [VALUE, '', 0];
  const wanted = () => `expected ${expected === NEXT ? (closers.length ? `a comma or ${closers.at(-1)}` : 'the end of the text') : expected}`;
  for (const { 0: token, 1: quote, index } of text.matchAll(TOKEN)) {
    const isString = token.startsWith('"');
    if (isString && !quote && expected !== NEXT) {
      const end = index + token.length;
      return at(end, text[end] === '\\' ? 'this is not an escape; write \\\\ for a backslash' : 'the string is not closed; write \\n for a line break and \\t for a tab');
    }
    if (token === closers.at(-1) && previous === ',') return at(previousIndex, `remove the comma before ${token}`);
    if (token === closers.at(-1) && (expected === NEXT || previous === '{' || previous === '[')) {
      closers.pop();
      expected = NEXT;
    } else if (expected === VALUE && (token === '{' || token === '[')) {
      closers.push(token === '{' ? '}' : ']');
      expected = token === '{' ? NAME : VALUE;
    } else if (expected === VALUE && (isString || SCALAR.test(token))) expected = NEXT;
    else if (expected === NAME && isString) expected = COLON;
    else if (expected === COLON && token === ':') expected = VALUE;
    else if (expected === NEXT && token === ',' && closers.length) expected = closers.at(-1) === '}' ? NAME : VALUE;
    else return at(index, wanted());
    [previous, previousIndex] = [token, index];
  }
  return expected === NEXT && !closers.length ? undefined : at(text.length, wanted());
}
