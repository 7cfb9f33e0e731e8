import { expect, test } from 'vitest';
import { readLatestResult } from '../testing/cli.ts';
import { simulate } from '../testing/short-file-runs.ts';
import {
  createRecipeProject,
  expectMissingLine,
  expectRecipeToPass,
  SOCKET_IO_PACKAGES,
  STACK_RECIPES,
} from '../testing/stack-recipes.ts';

const PACKAGES = { ...SOCKET_IO_PACKAGES, '@stomp/stompjs': '7.5.0', '@microsoft/signalr': '11.0.0' };
const GATEWAY = "import { Server } from 'socket.io';\nnew Server(3000);";

const createProject = (recipe: string) =>
  createRecipeProject(PACKAGES, { 'system.mjs': recipe, 'src/main.ts': GATEWAY });

test.each(['socket-io-client', 'socket-io-server', 'stomp', 'signalr'])(
  'the recipe %s passes',
  async (name) => {
    await expectRecipeToPass(await createProject(STACK_RECIPES[`${name}.flatline.ts`]), [
      'idle',
      'silent',
      'reconnect',
    ]);
  },
);

test('a socket.io client that polls is told the line for its server', async () => {
  const recipe = STACK_RECIPES['socket-io-client.flatline.ts'];
  await expectMissingLine(await createProject(recipe), recipe, 'server');
});

test('a STOMP client that does not discard its socket waits for the close event', async () => {
  const cwd = await createProject(
    STACK_RECIPES['stomp.flatline.ts'].replace('Failure: true', 'Failure: false'),
  );
  await simulate(cwd, 'silent');
  expect(readLatestResult(cwd).failures).toMatchObject([{ diagnosis: { rule: 'graceful-close' } }]);
});

const NEST_PARTS = ['common', 'core', 'platform-express', 'platform-socket.io', 'websockets'];
const NEST_PACKAGES = {
  ...SOCKET_IO_PACKAGES,
  ...Object.fromEntries(NEST_PARTS.map((part) => [`@nestjs/${part}`, '12.6.3'])),
};
const APPLICATION = `
  import { Module } from '@nestjs/common';
  import { NestFactory } from '@nestjs/core';
  import { SubscribeMessage, WebSocketGateway } from '@nestjs/websockets';

  @WebSocketGateway()
  class ChatGateway {
    @SubscribeMessage('hello')
    greet(): string {
      return 'welcome';
    }
  }

  @Module({ providers: [ChatGateway] })
  class AppModule {}

  async function bootstrap() {
    const app = await NestFactory.create(AppModule);
    await app.listen(3000);
  }
  void bootstrap();`;

test('the recipe for a socket.io server tests a NestJS gateway', async () => {
  const recipe = STACK_RECIPES['socket-io-server.flatline.ts'];
  const compilerOptions = { experimentalDecorators: true, emitDecoratorMetadata: true };
  const cwd = await createRecipeProject(NEST_PACKAGES, {
    'system.mjs': recipe,
    'src/main.ts': APPLICATION,
    'tsconfig.json': JSON.stringify({ compilerOptions }),
  });
  await expectRecipeToPass(cwd, ['idle', 'silent', 'server-restart']);
  await expectMissingLine(cwd, recipe, 'client');
});

test.each([
  ['client', 'server'],
  ['server', 'client'],
])('a socket.io %s is told the line for its %s, as the guide has it', async (own, missing) => {
  const recipe = STACK_RECIPES[`socket-io-${own}.flatline.ts`].replace(
    "/chat'",
    "/chat', { transports: ['websocket'] }",
  );
  const cwd = await createRecipeProject(SOCKET_IO_PACKAGES, {
    'src/main.ts': "import { Server } from 'socket.io';\nnew Server(3000);",
  });
  await expectMissingLine(cwd, recipe, missing);
});
