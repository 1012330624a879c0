// Finds the environments, names and values of an application's page.

/** @typedef {import('./application_draft.js').Edit} Edit */
/** @typedef {import('./application_environment.js').Environment} Environment */
/** @typedef {import('./application_values.js').Sheet} Sheet */

/** @type {(sheet: Sheet, edit: Edit) => Environment} The environment with the stored value that an edit uses. */
export const sourceOf = (sheet, { Path, SourcePath = Path }) => environmentOf(sheet, SourcePath);

/** @type {(sheet: Sheet, path: string) => Environment} */
export const environmentOf = (sheet, path) => /** @type {Environment} */ (sheet.environments.find((environment) => environment.path === path));

/**
 * Returns the names of a column that the next one lacks, apart from those that the draft changes in either.
 * @type {(sheet: Sheet, column: number) => string[]}
 */
export function missingIn({ environments, draft }, column) {
  const [source, next] = environments.slice(column);
  const names = [...(source.entries?.keys() ?? [])];
  return names.filter((name) => next?.lacks(name) && !draft.get(source.path, name) && !draft.get(next.path, name));
}

/** @param {Environment} environment */
export const isRevealed = ({ shown }) => [...shown.values()].some(({ value }) => value !== undefined);

/** @type {(environment: Environment, name: string) => Promise<string | undefined>} */
export async function storedValue(environment, name) {
  const { value, failure } = (await environment.read([name])).get(name) ?? {};
  if (!failure) return value;
  environment.shown.set(name, { failure });
  throw failure;
}
