/** The name of the connections with which the tap watches a Redis. They pass no link. */
export const WATCH_CLIENT = 'redlock-chaos:watch';
