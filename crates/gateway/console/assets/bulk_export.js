// The page that saves the values of a path as a file. The node writes the file, as the command `export` does.

import { callNewer, countOf } from './bulk.js';
import { dialectField, noteOf, pathField, whileShowing } from './bulk_form.js';
import { download } from './download.js';
import { field, form, h, head } from './ui.js';

const FORMATS = [['env', '.env'], ['json', 'JSON'], ['yaml', 'YAML']];

/** @type {(store: import('./bulk.js').Store, path: string) => unknown[]} */
export function page(store, path) {
  const output = h('div', { class: 'stack near', role: 'status' });
  /** @param {Record<string, string>} values */
  const save = async ({ folder, format, dialect }) => {
    const place = store.place(folder);
    const request = { Kind: place.kind, Path: place.path, Format: format, Dialect: dialect };
    /** @type {{ Text: string, Count: number, Notes: string[] }} */
    const { Text, Count, Notes } = await whileShowing(output, `Reading ${place.path}…`, () => callNewer('LockstepImport', 'ExportValues', request));

    const file = `${folder.split('/').filter(Boolean).join('-') || store.room}.${format}`;
    download(file, Text);
    output.append(h('p', {}, `Exported ${countOf(Count, place.noun)} as ${file}.`), ...Notes.map(noteOf));
  };

  const formats = field('Format', 'format', { options: FORMATS });
  const dialects = dialectField('The program that will read the file. Without one, a warning names the lines that some would misread.');
  // A form does not send a disabled field.
  formats.addEventListener('input', () => (dialects.querySelector('select').disabled = formats.querySelector('select').value !== 'env'));

  const fields = form('Download', save, [
    pathField('Path', 'folder', path, store.hint),
    formats,
    dialects,
    h('p', {}, 'The file is not encrypted. Every value in it is recorded as read by you.'),
  ]);
  return [head(`Export ${store.room}`, { crumbs: store.crumbs(path) }), h('div', { class: 'stack' }, fields, output)];
}
