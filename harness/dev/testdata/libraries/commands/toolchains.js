// How to build and start the program in a directory, against the release of its library that release.json names.
// Each function returns `build`, a shell command, and `start`, to which the program's arguments are appended.
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

const { name, version } = JSON.parse(readFileSync(new URL('release.json', import.meta.url), 'utf8'));

export { version };

const quote = (text) => `'${text.replaceAll("'", "'\\''")}'`;
const inDirectory = (directory, steps) => [`cd ${directory}`, ...steps].join(' && ');

export function python(directory) {
  return {
    build: inDirectory(directory, [
      'rm -rf lib',
      `python3 -m pip install --quiet --disable-pip-version-check --target lib ${name}==${version}`,
    ]),
    start: `env PYTHONPATH=${directory}/lib python3 -u ${directory}/main.py`,
  };
}

export function go(directory) {
  return {
    build: inDirectory(directory, [
      'rm -f go.mod go.sum',
      'go mod init program',
      `go get ${name}@${version}`,
      'go build -mod=mod -buildvcs=false -o program .',
    ]),
    start: `./${directory}/program`,
  };
}

export function java(directory) {
  const [group, artifact] = name.split(':');
  const pom = `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>test</groupId>
  <artifactId>program</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>${group}</groupId>
      <artifactId>${artifact}</artifactId>
      <version>${version}</version>
    </dependency>
  </dependencies>
</project>`;
  const quickStart = '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto';
  return {
    build: inDirectory(directory, [
      'rm -rf lib classes',
      `echo ${quote(pom)} > pom.xml`,
      `MAVEN_OPTS="$MAVEN_OPTS ${quickStart}" mvn --quiet --batch-mode dependency:copy-dependencies -DoutputDirectory=lib`,
      "javac -cp 'lib/*' -d classes Main.java",
      // A class path in a file needs no quotes in the command.
      `echo -cp ${directory}/classes$(printf ':${directory}/%s' lib/*.jar) > class-path`,
    ]),
    start: `java ${quickStart} @${directory}/class-path Main`,
  };
}

/** `crates` are the program's other dependencies, each as the arguments of `cargo add`. */
export function rust(directory, crates) {
  const target = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'flatline', 'cargo');
  // All releases share the target directory, so each needs its own name for the binary.
  const binary = `${directory}-${version.replaceAll('.', '-')}`;
  return {
    build: inDirectory(directory, [
      'rm -f Cargo.toml Cargo.lock',
      `cargo init --quiet --vcs none --edition 2021 --name ${binary}`,
      `cargo add --quiet ${name}@=${version} --no-default-features`,
      ...crates.map((crate) => `cargo add --quiet ${crate}`),
      `CARGO_TARGET_DIR=${quote(target)} cargo build --quiet`,
      `cp ${quote(join(target, 'debug', binary))} program`,
    ]),
    start: `./${directory}/program`,
  };
}

/** An end that runs one of these programs. They all take the same arguments and print the same lines. */
export function end({ build, start }, role = '') {
  const isServer = role === 'server';
  return {
    // A server is the same program as its client, whose build serves both.
    ...(isServer ? {} : { build }),
    command: [start, role, '{host} {port} {interval} {timeout}'].filter(Boolean).join(' '),
    up: isServer ? /^connected (?<peer>\S+)/ : /^connected/,
    down: isServer ? /^connection lost (?<peer>\S+)/ : /^connection lost/,
    send: 'stdin',
  };
}
