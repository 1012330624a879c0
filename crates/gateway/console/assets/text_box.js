// Text boxes that keep every character. A browser turns each carriage return in a textarea into a line feed, so a box
// shows a symbol in its place.

/** @type {WeakMap<Element, string>} The symbol of each box that has carriage returns. */
const symbols = new WeakMap();

/**
 * Returns the text of a box, or of a part of its content.
 * @param {HTMLTextAreaElement | HTMLInputElement} box
 */
export function textOf(box, shown = box.value) {
  const symbol = symbols.get(box);
  return symbol ? shown.replaceAll(symbol, '\r') : shown;
}

/**
 * @param {HTMLTextAreaElement} box
 * @param {string} text
 */
export function setText(box, text) {
  let code = 0x240d; // SYMBOL FOR CARRIAGE RETURN, or the next character that the text does not have
  while (text.includes('\r') && text.includes(String.fromCharCode(code))) code++;
  const symbol = text.includes('\r') ? String.fromCharCode(code) : '';
  symbols.set(box, symbol);
  box.title = symbol && `${symbol} stands for a carriage return.`;
  box.value = text.replaceAll('\r', symbol);
}

/**
 * Replaces the selection, as typing does.
 * @param {HTMLTextAreaElement} box
 * @param {string} text
 */
export function insertText(box, text) {
  const { selectionStart: start, selectionEnd: end } = box;
  const whole = textOf(box);
  setText(box, whole.slice(0, start) + text + whole.slice(end));
  box.setSelectionRange(start + text.length, start + text.length);
  box.dispatchEvent(new Event('input', { bubbles: true }));
}

/**
 * In a box that looks like a field of one line, Enter submits the form. It would otherwise add a line feed that nobody notices.
 * Shift+Enter adds one.
 * @param {KeyboardEvent} event
 */
export function submitOnEnter(event) {
  const box = event.target;
  if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return;
  if (!(box instanceof HTMLTextAreaElement) || !box.matches('.short') || box.value.includes('\n')) return;
  event.preventDefault();
  box.form?.requestSubmit();
}

/** @param {ClipboardEvent | DragEvent} event */
const transferred = (event) => ('clipboardData' in event ? event.clipboardData : event.dataTransfer)?.getData('text/plain') ?? '';

/**
 * Keeps carriage returns in what is pasted into, dropped on or copied from any textarea. Rejects several lines for an input,
 * which would join them.
 * @param {(input: HTMLInputElement, reason: string) => void} reject
 */
export function guardTransfers(reject) {
  /** @param {ClipboardEvent | DragEvent} event */
  const receive = (event) => {
    const [box, text] = [event.target, transferred(event)];
    if (box instanceof HTMLInputElement && /[\r\n]/.test(text.trim())) {
      event.preventDefault();
      reject(box, 'This field takes one line, and the pasted text has several.');
    } else if (box instanceof HTMLTextAreaElement && !box.readOnly && (text.includes('\r') || textOf(box, text) !== text)) {
      event.preventDefault();
      insertText(box, text);
    }
  };
  /** @param {ClipboardEvent} event */
  const send = (event) => {
    const box = event.target;
    if (!(box instanceof HTMLTextAreaElement) || !symbols.get(box) || box.selectionStart === box.selectionEnd) return;
    event.preventDefault();
    event.clipboardData?.setData('text/plain', textOf(box).slice(box.selectionStart, box.selectionEnd));
    if (event.type === 'cut' && !box.readOnly) insertText(box, '');
  };
  document.addEventListener('paste', receive);
  document.addEventListener('drop', receive);
  document.addEventListener('copy', send);
  document.addEventListener('cut', send);
}
