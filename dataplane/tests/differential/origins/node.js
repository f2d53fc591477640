// Answers each request with what Node.js has understood of it.
require('http').createServer((request, response) => {
  console.log(request.url);
  const pieces = [];
  request.on('data', piece => pieces.push(piece)).on('end', () => {
    const body = Buffer.concat(pieces);
    const path = new URL('http://origin' + request.url).pathname;
    const first = require('querystring').unescape(path).split('/').find(segment => segment);
    const rule = { admin: 0, public: 1 }[first] ?? 2;
    response.end(`origin node\nmethod ${request.method}\nhost ${request.headers.host}\ntarget ${request.url}\nrule ${rule}\n` +
      `length ${body.length}\nbody ${body.toString('hex')}\n`);
  });
}).listen(PORT, '127.0.0.1');
