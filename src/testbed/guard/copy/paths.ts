/** Whether `path` is the folder itself, or lies below it. Both are absolute. */
export const isWithin = (folder: string, path: string): boolean =>
  folder === '/' || `${path}/`.startsWith(`${folder}/`);
