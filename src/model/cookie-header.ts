/**
 * Joins the values of two `Cookie` headers. Of two cookies with the same name, only the later is
 * kept, because frameworks disagree on which of them counts.
 */
export const joinedCookies = (earlier: string, later: string): string => {
  const cookies = `${earlier};${later}`
    .split(';')
    .map((cookie) => cookie.trim())
    .filter((cookie) => cookie !== '');
  const nameOf = (cookie: string): string => cookie.replace(/\s*=.*/, '');
  return [...new Map(cookies.map((cookie) => [nameOf(cookie), cookie])).values()].join('; ');
};
