/** What any client must do. Each text follows "The client must". */
export const CLIENT_NEEDS = {
  'leave-read-only':
    'close a connection on which the server says that it is read-only, and open a new one',
  'time-out': 'close a connection that stays silent for some seconds, and open a new one',
  'renew-pool':
    'replace all old connections of its pool sooner. It has a timeout already, but waits that long for each of them in turn',
  'watch-subscription':
    'ping the connection of each subscription, and subscribe on a new one if no reply comes',
  reconnect:
    'connect again for as long as it takes, with short pauses, and look up the server before each attempt',
  'stay-up':
    'report a lost connection or a failed query to code that handles the error, so that the process does not exit',
} as const;
export type ClientNeed = keyof typeof CLIENT_NEEDS;
