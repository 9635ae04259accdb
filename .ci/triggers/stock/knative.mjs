// A function in Knative's runtime for Node.js. Prints each event's data.
import runtime from 'faas-js-runtime';

await runtime.start((context, event) => console.log(JSON.stringify(event.data)), { port: Number(process.argv[2]), logLevel: 'silent' });
