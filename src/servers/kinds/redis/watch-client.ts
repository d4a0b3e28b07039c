/**
 * The client name of the connections with which the test itself watches or saves the keys of a
 * Redis. They bypass the links, so lists of a server's clients leave them out.
 */
export const WATCH_CLIENT = 'redlock-chaos:watch';
