// Stands in for protocol.mjs: the program times its own turns, and prints the figures.
export const KEY = 'orders';
export const LEASE = 2_000;
export const VARIANTS = [];

let waits;
let askedAt;

export const work = async () => void waits.push(performance.now() - askedAt);

export const serve = async (turn) => {
  // The first round warms the runtime up.
  for (const length of [1_000, 1_500]) {
    waits = [];
    const began = performance.now();
    for (askedAt = began; askedAt - began < length; askedAt = performance.now()) await turn();
    const line = `${JSON.stringify({ waits, millis: askedAt - began })}\n`;
    await new Promise((written) => process.stdout.write(line, written));
  }
  process.exit(0);
};
