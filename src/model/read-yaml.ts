/**
 * Parses YAML into plain data. Anything that the parser would only warn of, such as a tag that asks
 * for code, is an error here.
 */

import { type ParseOptions, parseDocument, type SchemaOptions, type ToJSOptions } from 'yaml';

/**
 * @throws YAMLParseError or YAMLWarning. The first line of its message says what is wrong, and
 *   where.
 */
export const readYaml = (
  text: string,
  options?: ParseOptions & SchemaOptions & ToJSOptions,
): unknown => {
  // Keep the library from printing warnings next to our own error message.
  const document = parseDocument(text, { ...options, logLevel: 'error' });
  const [problem] = [...document.errors, ...document.warnings];
  if (problem) throw problem;
  return document.toJS(options);
};
