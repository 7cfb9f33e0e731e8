const Democracy = require('democracy');

const [settings, me, ...peers] = process.argv.slice(2);
const node = new Democracy({
  ...JSON.parse(settings),
  id: me,
  source: `${me}:7000`,
  peers: peers.map((peer) => `${peer}:7000`),
});
node.on('added', ({ id }) => console.log(id, 'is up'));
node.on('removed', ({ id }) => console.log(id, 'is down'));
node.on('elected', () => console.log('elected'));
node.on('resigned', () => console.log('resigned'));
console.log('ready');
