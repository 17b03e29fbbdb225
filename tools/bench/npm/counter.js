// The `add` of tools/examples/counter.cc as a virtual object of Restate. The argument is its port.
import http2 from 'node:http2';
import * as restate from '@restatedev/restate-sdk';

const counter = restate.object({
  name: 'counter',
  handlers: {
    add: async (context, {amount}) => {
      const value = ((await context.get('value')) ?? 0) + amount;
      context.set('value', value);
      return value;
    },
  },
});

// The state comes with the request, so `add` needs no stream in both directions.
const bidirectional = !process.env.REQUEST_RESPONSE;
http2.createServer(restate.createEndpointHandler({services: [counter], bidirectional}))
    .listen(Number(process.argv[2]), '127.0.0.1');
