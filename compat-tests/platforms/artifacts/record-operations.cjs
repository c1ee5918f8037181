/** Loaded into a broker's process. Appends the path of each HTTP request to the file that RECORDED_OPERATIONS names. */
const { subscribe } = require('node:diagnostics_channel');
const { appendFileSync } = require('node:fs');

subscribe('http.server.request.start', ({ request }) => {
  appendFileSync(process.env.RECORDED_OPERATIONS, `${request.url.split('?')[0]}\n`);
});
