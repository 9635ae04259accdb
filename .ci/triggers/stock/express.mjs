// Express with its default JSON parser, as in OpenFaaS's Node.js template. Prints each event's data.
import express from 'express';

express().use(express.json()).post('/', (request, response) => {
  console.log(JSON.stringify(request.body));
  response.end();
}).listen(Number(process.argv[2]));
