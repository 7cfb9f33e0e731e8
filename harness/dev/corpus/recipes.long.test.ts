import { test } from 'vitest';
import {
  createRecipeProject,
  expectMissingLine,
  SOCKET_IO_PACKAGES,
  STACK_RECIPES,
} from '../testing/stack-recipes.ts';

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
