/** Matches recorded requests against the patterns of `--route` and `--skip-route`. */

import { METHODS } from 'node:http';
import { UsageError } from '../../../../model/errors.ts';

const PATTERN = /^(?:([a-z-]+|\*)(?:\s+|$))?([/*].*)?$/is;
/** How frameworks write a parameter of a route: `{id}`, `:id`, `<int:pk>` or `[id]`. */
const PARAMETER = /^(?:\{.*\}|:\w+|<.*>|\[.*\])$/;

/** @throws UsageError */
export const checkRoutePattern = (flag: string, pattern: string): void => {
  const [, method = '', path] = PATTERN.exec(pattern.trim()) ?? [];
  if (path !== undefined || ['*', ...METHODS].includes(method.toUpperCase())) return;
  throw new UsageError(`${flag} "${pattern}": not a route`, {
    hint: `Write a path, with or without its method, as in ${flag} 'POST /orders/{id}/pay' or ${flag} '/admin/*'.`,
  });
};

const sourceOf = (segment: string): string =>
  PARAMETER.test(segment) ? '[^/]+' : segment.split(/\*+/).map(RegExp.escape).join('.*');

/**
 * Letter case and a slash at the end make no difference.
 * @param name a route, or a method with a real path, such as `POST /orders/7/pay`
 */
export const matchesRoute = (pattern: string, name: string): boolean => {
  const [, method = '*', path = '*'] = PATTERN.exec(pattern.trim()) ?? [];
  const segments = path.replace(/\/$/, '').split('/').map(sourceOf);
  return new RegExp(`^${sourceOf(method)} ${segments.join('/')}/?$`, 'i').test(name);
};
