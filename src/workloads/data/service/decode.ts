/** Decodes texts of the user's application, which need not be what they look like. */

/** The text as it is, if one of its escapes is malformed. */
export const percentDecoded = (text: string): string => {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
};

/** Undefined if the text is no JSON. */
export const jsonIn = (text: string, parse: (json: string) => unknown = JSON.parse): unknown => {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
};
