import { expect, it } from 'vitest';
import { headersForClient } from './redirects.ts';

it.each([
  [302, 'Location', 'http://127.0.0.1:2000/home?a=1', 'http://localhost:4000/home?a=1'],
  [302, 'location', 'http://0.0.0.0:2000', 'http://localhost:4000'],
  [302, 'Location', 'http://acme.localhost:2000/', 'http://acme.localhost:4000/'],
  [302, 'Location', 'http://localhost:4000/home', 'http://localhost:4000/home'],
  [302, 'Location', '/home?next=http://localhost:3000', '/home?next=http://localhost:3000'],
  [302, 'Location', 'http://localhost:5173/home', 'http://localhost:5173/home'],
  [201, 'Location', 'http://localhost:3000/orders/1', 'http://localhost:3000/orders/1'],
  [303, 'Location', 'http://localhost:3000/home', undefined],
  [307, 'Location', '//[::1]:3000/home', undefined],
  [200, 'HX-Redirect', 'http://localhost:3000/home', undefined],
])('%i with %s: %s reaches the client as %s', async (statusCode, name, value, passed) => {
  const headers = await headersForClient(
    { statusCode, rawHeaders: [name, value] },
    {
      request: { host: 'localhost:4000', origin: 'http://localhost:5173' },
      isPortFixed: true,
      port: 4000,
      instancePort: 2000,
      allowsRedirect: async () => false,
    },
  );
  expect(headers).toEqual(passed && [name, passed]);
});
