const Discover = require('node-discover');

const [settings, me, ...peers] = process.argv.slice(2);
const node = new Discover({ ...JSON.parse(settings), address: me, unicast: peers }, () => console.log('ready'));
node.on('added', ({ address }) => console.log(address, 'is up'));
node.on('removed', ({ address }) => {
  // A restarted peer has a new ID, so its address stays up when its earlier ID is removed.
  if (!Object.values(node.nodes).some((other) => other.address === address)) console.log(address, 'is down');
});
node.on('promotion', () => console.log('promoted'));
node.on('demotion', () => console.log('demoted'));
