// A hotel's booking service, for the tests of the data. `hotel.mjs migrate` makes the tables.
// `hotel.mjs FORM` serves one form of forms.mjs with its mistake, and `hotel.mjs FORM mended`
// serves it without.
import { createServer } from 'node:http';
import { migrate } from './database.mjs';
import { FORMS } from './forms.mjs';

const [name, variant] = process.argv.slice(2);
if (name === 'migrate') {
  await migrate();
  process.exit();
}

const { handle, afterListening } = await FORMS[name](variant === 'mended');
createServer(async (_, response) => {
  try {
    await handle();
  } catch (error) {
    process.stderr.write(`${error.message}\n`);
    response.writeHead(500);
  }
  response.end();
}).listen(process.env.PORT, '127.0.0.1', afterListening);
