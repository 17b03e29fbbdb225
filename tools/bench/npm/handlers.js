// For Restate: the `add` of tools/examples/counter.cc, and the `steps` of workflow_service.cc. The
// argument is its port.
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

const steps = restate.workflow({
  name: 'steps',
  handlers: {
    run: async (context, {start}) => {
      let value = start;
      for (let i = 0; i < 5; ++i) value = await context.run('increment', () => value + 1);
      return value;
    },
  },
});

// The state comes with the request, so `add` needs no stream in both directions. A workflow is
// faster with one.
const bidirectional = !process.env.REQUEST_RESPONSE;
http2.createServer(restate.createEndpointHandler({services: [counter, steps], bidirectional}))
    .listen(Number(process.argv[2]), '127.0.0.1');
