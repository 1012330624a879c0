// The pages of Secrets Manager. Each is loaded when it is opened.

export async function page([name, part], query) {
  const path = (query.get('path') ?? '').replace(/[^/]$/, '$&/');
  if (!name) return (await import('./secret_list.js')).list(path);
  if (name === '~new') return (await import('./secret_create.js')).create(path);
  if (/^~(import|export|compare)$/.test(name)) return (await import('./bulk.js')).bulkPage('secrets', name.slice(1), query);
  return (await import('./secret_page.js')).detail(name, part);
}
