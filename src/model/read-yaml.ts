/**
 * YAML as plain data. What the parser only warns of, such as a tag that asks for code, is an error
 * here.
 */
import { type ParseOptions, parseDocument, type SchemaOptions, type ToJSOptions } from 'yaml';

/** @throws YAMLParseError, or YAMLWarning, whose first line says what and where. */
export const readYaml = (
  text: string,
  options?: ParseOptions & SchemaOptions & ToJSOptions,
): unknown => {
  // The library's own warnings would stand beside our one line.
  const document = parseDocument(text, { ...options, logLevel: 'error' });
  const [problem] = [...document.errors, ...document.warnings];
  if (problem) throw problem;
  return document.toJS(options);
};
