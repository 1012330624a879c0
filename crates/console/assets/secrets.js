// The pages of Secrets Manager. Each is loaded when it is opened.

export async function page([name, part], query) {
  const path = (query.get('path') ?? '').replace(/[^/]$/, '$&/');
  if (!name) return (await import('./secret_list.js')).list(path);
  if (name === '~new') return (await import('./secret_create.js')).create(path);
  return (await import('./secret_page.js')).detail(name, part);
}
