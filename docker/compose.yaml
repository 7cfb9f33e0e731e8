# Runs flatline on a mounted project. Everything listens on the container's loopback interface.
name: flatline-run
services:
  flatline:
    build:
      context: ..
      dockerfile: docker/Dockerfile
    # the owner of the project directory
    user: ${FLATLINE_USER:-node}
    volumes:
      # your project, as an absolute path; by default, this repository
      - ${FLATLINE_PROJECT:-..}:/flatline
