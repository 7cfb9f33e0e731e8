# Builds and installs the flatline package. The image does not include Toxiproxy: set TOXIPROXY_URL for live runs.
FROM node:24-bookworm-slim AS build
WORKDIR /source
# install dependencies first, so that this layer stays cached when the sources change
COPY package.json package-lock.json .npmrc ./
COPY harness/dev/runtime/package.json harness/dev/runtime/
RUN npm ci
COPY . .
RUN npm pack

FROM node:24-bookworm-slim
COPY --from=build /source/flatline-*.tgz /tmp/
RUN npm install --global /tmp/flatline-*.tgz && npm cache clean --force && rm /tmp/flatline-*.tgz
WORKDIR /flatline
# runs are saved here; mount a directory to keep them on the host
RUN mkdir .flatline && chown node:node .flatline
USER node
ENTRYPOINT ["flatline"]
CMD ["run", "--suite", "demo"]
