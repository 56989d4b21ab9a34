#!/bin/bash
# Runs Docker Compose, and installs it if necessary. Usage: compose.sh ARGUMENT...
source "$(dirname "$0")/lib.sh"
! docker compose version >/dev/null 2>&1 || exec docker compose "$@"
need_packages docker-compose=docker-compose >&2
exec docker-compose "$@"
