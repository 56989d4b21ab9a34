# `make local` and `make up` run an ensemble, `make test` checks the sources; `make help` lists the rest.
SHELL := /bin/bash
.DEFAULT_GOAL := help
.PHONY: help linux install local up down clean test test-long test-changed package-test interop-core e2e-core-together e2e-core-alone \
  check unit sim sim-operator mutants interop e2e e2e-prepare e2e-images e2e-together e2e-alone e2e-timed bench bench-curves bench-quick bench-faults bench-floods bench-tenants bench-recorder bench-fleet bench-tree-check bench-archive bench-console screenshot build \
  e2e-long interop-full generate docs docs-dev format engine cluster image load deploy audit release release-pins release-page release-test

# The Node and the tools of package.json take precedence over those of the machine.
export PATH := $(CURDIR)/node_modules/.bin:$(PATH)
# Node caches compiled sources, because a test run starts hundreds of processes.
export NODE_COMPILE_CACHE := $(CURDIR)/.cache/node

kind := e2e/kind
# With TAP=file, the tests also write their results in TAP format, which .ci/parts counts.
reporters = $(if $(TAP),--test-reporter=spec --test-reporter-destination=stdout --test-reporter=tap --test-reporter-destination=$(TAP))
# TESTS='src/server/zab/**/*.test.ts' selects tests.
node_test = node --test $(reporters)
# Quotes a text for the shell. Names of rows and scenarios have apostrophes.
quote = '$(subst ','\'',$(1))'
file_timeout = --import='$(CURDIR)/src/common/testing/file-timeout.ts'

system := $(shell uname -s)
# These tests need /dev/full, the metrics from /proc, MIT Kerberos, or loopback addresses besides 127.0.0.1.
linux_tests := $(patsubst %,src/%.test.ts,cli/zabctl/main state/storage/node/open monitoring tools/interface/interface \
  operator/controllers/observe/source-kerberos security/kerberos/keytab-client-main server/net/tls/acceptor \
  server/net/peer-ports/attacks server/net/peer-ports/peer-security)
left_out := $(if $(TESTS)$(filter Linux,$(system)),,$(linux_tests))
unit_tests = $(filter-out $(left_out),$(sort $(shell find src -name '*.test.ts'))) 'e2e/{long,interop/full}/*.test.ts'

# The names of the end-to-end suites in e2e/suites tell how they run: *.alone.test.ts one at a time, because they change nodes, the API
# server or the deployed operator; *.timed.test.ts with nothing else running, because they measure; *.long.test.ts one at a time, for
# either reason or because they need the cores; all others in parallel, each in its own namespaces.
suites := $(wildcard e2e/suites/*.test.ts)
alone := $(filter %.alone.test.ts,$(suites))
timed := $(filter %.timed.test.ts,$(suites))
long := $(filter %.long.test.ts,$(suites))
together := $(filter-out $(alone) $(timed) $(long),$(suites))
# What `make test` and `make e2e` run of e2e/. `make test-long` runs all other files.
core_interop := $(patsubst %,e2e/interop/%.test.ts,clients differential disk-format leader-kill mixed-ensemble reconfiguration)
core_suites := $(patsubst %,e2e/suites/%.test.ts,bad-day backup scaling take-over-in-place rolling-update privileges installation dead-node.alone upgrade.alone)
# Suites that run their own operator use these namespaces, which the deployed operator ignores.
OWN_OPERATOR := e2e-west,e2e-recovery-crashes,e2e-north,e2e-take-over-faults,e2e-api-faults,e2e-backup-crashes,e2e-restricted-a,e2e-restricted-b
long_tests = node e2e/long/main.ts --only=$(call quote,$(ONLY)) $(if $(LIST),--list) $(core_interop) $(core_suites)
on_cluster = $(kind)/with-tools.sh $(node_test)

help: ## list the targets
	@awk -F ':.*## ' '/^([a-z0-9]+|sim-operator|sim-coverage|interop-full|test-long|test-changed):.*## / {printf "  make %-12s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

linux:
	@[ '$(system)' = Linux ] || { echo 'error: this target needs Linux; make local, up, image, deploy and test do not.' >&2; exit 1; }

install: node_modules/.package-lock.json ## install the npm packages, which include Node
node_modules/.package-lock.json: package-lock.json package.json
	@sh src/tools/install-packages.sh

local: install ## run three members on this machine, until Ctrl-C; needs only Node and npm [PORT=2181] [DATA=folder]
	@exec node src/cli/local/main.ts

up: install ## run an ensemble on Kubernetes: cluster, operator, three members [CONTEXT=name] [IMAGE=name]
	@CONTEXT='$(CONTEXT)' IMAGE='$(IMAGE)' $(kind)/up.sh

down: ## remove everything that `make up` created [CONTEXT=name]
	@CONTEXT='$(CONTEXT)' IMAGE='$(IMAGE)' $(kind)/down.sh

clean: down ## also remove the caches: compiled node image, npm packages
	@$(kind)/clean.sh

# Fewer runs than `make sim` alone, because all parts share the machine. The simulator has a low priority, and takes what the others leave.
test: export SIM_RUNS := 200
test: install ## run the checks, the unit tests, the simulator and the core of interop; needs no Docker
	@.ci/parts 'check sim sim-operator' 'unit interop-core'

test-long: linux install ## run all other tests, for hours; continues an unfinished run [ONLY=part,part]
	@$(long_tests)

test-changed: linux install ## run the parts of test-long that your changes can affect [SINCE=commit] [LIST=1 only names them]
	@$(long_tests) --since='$(or $(SINCE),origin/main)'

check: install ## check format, types, lint, layers, dead code and generated files
	@TAP='$(TAP)' .ci/check

# The limit is in seconds of CPU for each process. The slowest file needs about 40. By default, Node would leave one core unused.
unit: install ## run the unit tests [TESTS=glob] [SEED=n repeats their random inputs]
	@export SEED=$(or $(SEED),$$RANDOM$$RANDOM); ulimit -t 300; \
	  $(node_test) --test-concurrency=$$(getconf _NPROCESSORS_ONLN) $(file_timeout) --import='$(CURDIR)/src/unit-test-setup.ts' \
	    $(if $(TESTS),'$(TESTS)',$(unit_tests)) || \
	  { echo "to repeat this run: make unit SEED=$$SEED"; exit 1; }
	@for file in $(left_out); do echo "left out, because it needs Linux: $$file"; done

sim: install ## simulate clusters with faults [SEED=n repeats one run] [RUNS=n] [FIRST=seed] [SCENARIO=text]
	@TAP='$(TAP)' node src/simulation/main.ts $(if $(SEED),--seed=$(SEED)) $(addprefix --runs=,$(or $(RUNS),$(SIM_RUNS))) \
	  $(if $(FIRST),--first=$(FIRST)) $(if $(SCENARIO),--scenario=$(call quote,$(SCENARIO)))

sim-operator: install ## simulate the operator with nodes, faults and overlapping operations [SEED=n] [RUNS=n] [FIRST=seed] [FORBID=writes] [SLOW=1] [EVENTS=n]
	@TAP='$(TAP)' nice node src/operator/testing/main.ts $(addprefix --seed=,$(SEED)) $(addprefix --runs=,$(RUNS)) $(addprefix --first=,$(FIRST)) \
	  $(if $(FORBID),--forbid=$(call quote,$(FORBID))) $(if $(SLOW),--slow) $(addprefix --events=,$(EVENTS))

mutants: install ## put known defects into the server and the operator; each must be detected [ONLY=text] [RUNS=n] [SCENARIO=text]
	@TAP='$(TAP)' node src/simulation/mutants/main.ts $(if $(ONLY),--only=$(call quote,$(ONLY))) $(if $(RUNS),--runs=$(RUNS)) \
	  $(if $(SCENARIO),--scenario=$(call quote,$(SCENARIO)))

.PHONY: models sim-coverage
models: ## check the models of sessions and leases exhaustively, with spin
	@TAP='$(TAP)' src/simulation/models/check.sh

# V8 does not report all functions of code from the compile cache.
sim-coverage: install ## list the server's functions that no simulation run calls; a new one fails [UPDATE=1]
	@TAP='$(TAP)' NODE_DISABLE_COMPILE_CACHE=1 node src/simulation/coverage/main.ts $(if $(UPDATE),--update)

interop: linux install ## run the tests against Apache ZooKeeper and other clients [TESTS=glob]
	@e2e/interop/install.sh
	@$(node_test) --test-concurrency=1 $(if $(TESTS),'$(TESTS)','e2e/interop/*.test.ts')

interop-core: install ## run the part of `make interop` that is in `make test`
	@e2e/interop/install.sh core
	@$(node_test) --test-concurrency=1 $(file_timeout) $(core_interop)

package-test: install ## install the programs with npm, as users do [TESTS=glob]
	@$(node_test) --test-concurrency=1 '$(or $(TESTS),e2e/package/*.test.ts)'

interop-full: linux install build ## run other projects' whole test suites and applications [ONLY=suite]
	@e2e/interop/install.sh
	@BUNDLE=1 node e2e/interop/full/main.ts $(if $(ONLY),--only=$(call quote,$(ONLY)))

e2e: e2e-prepare ## run the core of the end-to-end tests on a kind cluster [TESTS=glob selects any suites]
	@$(if $(TESTS),$(on_cluster) --test-concurrency=1 '$(TESTS)',.ci/parts 'e2e-core-alone e2e-core-together')

e2e e2e-prepare e2e-alone e2e-core-alone e2e-long: export IGNORE_NAMESPACES := $(OWN_OPERATOR)
e2e-prepare: linux cluster load deploy ## prepare a cluster for the end-to-end tests: images and operator

e2e-core-alone:
	@$(on_cluster) --test-concurrency=1 $(filter $(alone),$(core_suites))

# A node that imports an image can starve its pods for most of a minute, and the suites limit the pauses of writes. So the images of
# suites that run beside others are loaded before the first of them starts.
e2e-images:
	@$(kind)/build-apache-image.sh && $(kind)/build-buckets-image.sh && sync

e2e-core-together:
	@$(kind)/build-apache-image.sh && sync
	@$(on_cluster) --test-concurrency=2 $(filter-out $(alone),$(core_suites))

e2e-together: e2e-images ## run the suites that may run in parallel, three at a time
	@$(on_cluster) --test-concurrency=3 $(together)

e2e-alone: ## run the suites that change nodes, the API server or the deployed operator
	@$(on_cluster) --test-concurrency=1 $(alone)

e2e-timed: ## run the suites that measure times
	@$(on_cluster) --test-concurrency=1 $(timed)

e2e-long: e2e-prepare ## run the suites named *.long.test.ts
	@$(on_cluster) --test-concurrency=1 $(long)

bench_options = $(if $(ONLY),--only=$(call quote,$(ONLY))) $(addprefix --rounds=,$(ROUNDS)) $(addprefix --measure-ms=,$(MEASURE_MS)) \
  $(addprefix --warm-up-ms=,$(WARM_UP_MS))
# Without the compile cache, as on a user's machine.
bench: export NODE_COMPILE_CACHE =
bench: install build ## compare the performance with Apache ZooKeeper and etcd [ONLY=part of a row's name]
	@e2e/interop/install.sh core
	@e2e/bench/install.sh
	@BUNDLE=1 node e2e/bench/main.ts $(bench_options)

bench-curves: export NODE_COMPILE_CACHE =
bench-curves: install build ## measure how the cost grows with voters, sessions, values and znodes [ONLY=curve]
	@BUNDLE=1 node e2e/bench/curves.ts $(bench_options)

bench-quick: export NODE_COMPILE_CACHE =
bench-quick: install build ## compare the working tree with a commit [BASE=commit or apache] [ONLY=text|text] [ROUNDS=n] [MEASURE_MS=n] [WARM_UP_MS=n] [ZONES=1]
	@$(if $(filter apache,$(BASE)),e2e/interop/install.sh core)
	@e2e/bench/install.sh
	@node e2e/bench/quick.ts $(if $(ZONES),--zones) $(if $(BASE),--base='$(BASE)') $(bench_options)

bench-faults: install build ## measure what clients experience while a member is sick; needs root [ONLY=text|text] [ROUNDS=n] [PEER_ROUNDS=n] [LABS=n] [SERVERS=zabkeeper,neighbour,apache,etcd] [RESUME=1]
	@e2e/interop/install.sh core
	@e2e/support/lab/install.sh
	@e2e/bench/install.sh
	@BUNDLE=1 node e2e/bench/faults.ts $(if $(RESUME),--resume) $(addprefix --servers=,$(SERVERS)) $(addprefix --labs=,$(LABS)) \
	  $(addprefix --peer-rounds=,$(PEER_ROUNDS)) $(bench_options)

bench-floods: export NODE_COMPILE_CACHE =
bench-floods: install build ## measure reads beside a client that floods a member [ONLY=text|text]
	@e2e/bench/install.sh
	@BUNDLE=1 node e2e/bench/floods.ts $(bench_options)

bench-tenants: export NODE_COMPILE_CACHE =
bench-tenants: install build ## measure a tenant beside one that floods, and the cost of the boundary [ONLY=floods or cost]
	@e2e/bench/install.sh
	@BUNDLE=1 node e2e/bench/tenants.ts $(bench_options)

bench-recorder: install ## measure the recorder's share of the members' work
	@e2e/bench/install.sh
	@node e2e/bench/recorder.ts $(addprefix --measure-ms=,$(MEASURE_MS))

bench-tree-check: export NODE_COMPILE_CACHE =
bench-tree-check: install build ## measure the cost and the duration of the comparison of trees [ZNODES=n,n]
	@BUNDLE=1 node e2e/bench/tree-check.ts $(addprefix --znodes=,$(ZNODES))

bench-fleet: export NODE_COMPILE_CACHE =
bench-fleet: install build ## measure one operator with hundreds of ensembles [ENSEMBLES=n,n]
	@e2e/bench/fleet/run.sh $(addprefix --ensembles=,$(ENSEMBLES))

bench-archive: export NODE_COMPILE_CACHE =
bench-archive: install build ## measure what an archiver costs writers, and the replay of an archive
	@BUNDLE=1 node e2e/bench/archive.ts

bench-console: export NODE_COMPILE_CACHE =
bench-console: install build ## measure the console's first view of a million znodes, and what it costs clients
	@BUNDLE=1 node e2e/bench/console.ts $(bench_options)

screenshot: install ## take the picture of the console in the README
	@e2e/interop/install.sh core
	@node e2e/console/screenshot.ts

build: install ## bundle each program into one file in dist/
	@node src/tools/build.ts

release: linux install ## for maintainers: build, sign and publish a release: VERSION=x.y.z [REGISTRY=host/path] [COSIGN_KEY=file] [AUDIT=required]
	@src/tools/release/with-tools.sh node src/tools/release/main.ts

audit: install ## check Node and the bundled libraries for known vulnerabilities [NODE_INDEX=url]
	@node src/tools/release/main.ts node-security
	@src/tools/release/with-tools.sh node src/tools/release/main.ts audit

release-pins: install ## pin the current Node and Debian libraries for released images
	@src/tools/release/with-tools.sh node src/tools/release/main.ts pins

release-page: ## put the files of `make release` on the release page of its git tag: VERSION=x.y.z
	@src/tools/release/release-page.sh

release-test: export IGNORE_NAMESPACES := $(OWN_OPERATOR)
release-test: e2e-prepare ## release to a local registry, and install from there into the kind cluster
	@$(kind)/helm.sh
	@e2e/release/install.sh
	@src/tools/release/with-tools.sh $(on_cluster) e2e/release/release.test.ts

generate: install ## generate crds/, the runbook URLs of the alerts, the Helm chart and docs/reference/
	@node src/tools/generate-crds.ts
	@node src/tools/generate-runbook-urls.ts
	@node src/tools/generate-former-alerts.ts
	@node src/tools/generate-network-policy.ts
	@node src/tools/generate-chart.ts
	@node src/tools/docs/generate.ts
	@$(if $(filter Linux,$(system)),node,echo 'left out, because it needs Linux:') src/tools/docs/generate-metrics.ts

docs: install ## build the documentation in docs/.vitepress/dist; `make docs-dev` serves it while you write
	@vitepress build docs

docs-dev: install
	@vitepress dev docs

format: install ## format the sources with prettier
	@prettier --log-level=warn --write .

engine: ## start a Docker engine if none is running
	@$(kind)/docker-engine.sh

cluster: ## create the kind cluster
	@CONTEXT='$(CONTEXT)' $(kind)/cluster.sh

deploy: install ## install the operator in the cluster
	@CONTEXT='$(CONTEXT)' IMAGE='$(IMAGE)' $(kind)/deploy-operator.sh

image: install ## build the image zabkeeper:dev
	@IMAGE='$(IMAGE)' $(kind)/build-image.sh

load: image ## build all images for the tests and load them into the cluster's nodes
	@$(kind)/previous-version.sh
	@$(kind)/build-client-image.sh
	@$(kind)/build-s3-image.sh
	@CONTEXT='$(CONTEXT)' $(kind)/load-images.sh zabkeeper:dev zabkeeper:previous zabkeeper-e2e-client:dev zabkeeper-e2e-s3:dev
