# hearth: everything a person or a machine does with this tree, by name. `make` alone lists it.
# Only `make console`, `make codes` and `make lint-fix` edit files that are kept in version control, and no service of the system is started or enabled.

SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory
.NOTPARALLEL:

CARGO ?= cargo
DENY = PATH="$(CURDIR)/.tools/bin:$$PATH" cargo-deny --locked
# Where cargo puts programs.
TARGET = $(or $(CARGO_TARGET_DIR),target)
# The Node.js that `.ci/need node` has fetched, if the system's is too old.
export PATH := $(CURDIR)/.tools/node/node_modules/.bin:$(PATH)
IN_CONSOLE = cd node/console
# Arguments for the demo: make demo ARGS="--exit-after 60s"
ARGS ?=
FUZZ_SECONDS ?= 600
# The commit of the last release: `make test-upgrade` and `make chaos` upgrade from it, and `make bench-compare` measures against it.
PREVIOUS_RELEASE ?= 592e1062
# The corpus: telegrams of real meters, which are not part of the project.
HEARTH_FRAMES ?= ../shared/frames
# Fails for a program that cannot be installed, unless HEARTH_TEST_SKIP allows to skip its tests.
SKIP = bash .ci/skip
# Debug builds leave out jemalloc, which takes two CPU minutes to compile. They can make the test program hearth-planted.
DEBUG = --locked --no-default-features --features node/planted-program
# A first build has no use for incremental state. Export CARGO_INCREMENTAL=1 while you edit.
export CARGO_INCREMENTAL ?= 0
# Programs and tests share one build. So both select the whole workspace, and the example brings in the tests' dependencies: any
# other choice selects other features of the libraries, and compiles them again.
BUILD = $(CARGO) build --workspace $(DEBUG) --example descriptors
# With LINTS=1 clippy is the compiler of the tests, so that its lints need no pass of their own.
# With the true commit in its version, hearth would be compiled again after every commit.
TEST_CARGO = HEARTH_COMMIT=test-build $(if $(LINTS),RUSTC_WORKSPACE_WRAPPER=clippy-driver) $(CARGO)
TEST = $(TEST_CARGO) test --workspace $(DEBUG) --no-fail-fast
# Tests with real processes wait for leases and elections, so more of them run than there are CPUs.
THREADS ?= $(shell echo $$((3 * $$(nproc))))
# For tests that compute, or whose nodes keep the default heartbeat.
FEW_THREADS = $(shell echo $$((($(THREADS) + 1) / 2)))
# Beside other tests. With more, each test lasts longer, and its waiting nodes use the CPU all that time.
SHARED_THREADS = $(shell echo $$(((2 * $(THREADS) + 2) / 3)))
# Gives tests a scratch folder in memory, if it has 8 GiB free: their servers create thousands of files, and sync each commit.
# The tests of `chaos` stay on the disk.
IN_MEMORY = $(if $(shell [ -w /dev/shm ] && df --output=avail /dev/shm | awk 'NR > 1 && $$1 > 8 * 2^20'),TMPDIR=/dev/shm)
# announce FILE,WHAT,TIME: says what a first build takes on two cores.
announce = @[ -e $(1) ] || echo "Compiling $(2) and some 500 libraries. The first time takes $(3) on two cores." >&2
# list PATTERN: the targets with such names, and what they do.
list = grep -hE '^($(1)):.*\#\# ' $(MAKEFILE_LIST) | sed -E 's/^([a-z0-9-]+):.*\#\# (.*)/  make \1|\2/' | column -t -s '|'

.PHONY: help
help:
	@$(call list,run|demo|programs|quick|test|tests|test-slow|lint-fix|console|release|chaos|help-all)

.PHONY: help-all
help-all: ## all targets: further suites, benchmarks, packages, OpenStack
	@$(call list,[a-z0-9-]+)

# The folder in which `make run` keeps its plant: outside the checkout, where no `git clean` reaches it, unless ./plant exists.
USER_PLANT = $(or $(XDG_DATA_HOME),$(HOME)/.local/share)/hearth/plant
DIR ?= $(if $(wildcard plant/.),plant,$(USER_PLANT))

.PHONY: run
run: needs-mariadb needs-compiler ## installs what is missing, builds hearth, and runs `hearth up` in ~/.local/share/hearth/plant (DIR names another)
	$(call announce,$(TARGET)/debug/hearth,hearth,about 10 minutes)
	$(BUILD) --bin hearth
	@[ "$(DIR)" != plant ] || echo 'The folder plant is in the checkout, where `git clean -x` deletes it. While hearth is stopped, move it to $(USER_PLANT).' >&2
	@hearth=$$(realpath $(TARGET)/debug/hearth) && mkdir -p "$(DIR)" && cd "$(DIR)" && echo "The plant is in $$PWD." >&2 && exec "$$hearth" up $(ARGS)

.PHONY: demo
demo: needs-mariadb programs ## a cluster with 800 simulated meters on this machine, to look at and to break
	$(TARGET)/debug/hearth demo $(ARGS)

.PHONY: quick
quick: fmt ## format, and the unit tests that start no database
	PROPTEST_CASES=32 $(TEST) --quiet --lib --bins -- $(addprefix --skip ,$(DATABASE_TESTS))

.PHONY: test
test: ## installs what is missing; the tests of every crate, and real clusters on a real database
	@bash .ci/stages test needs-compiler 'build-first-tests | tools' 'test-cluster test-stores | test-libraries'

.PHONY: test-slow
test-slow: ## what CI runs after `make test`: lints, node tests, simulation, faults, browser, interop, licences
	@LINTS=1 bash .ci/stages test-slow 'clippy fmt test-simulation conformance | tools-slow console-modules links lint' \
	    'low-test-node | console-check browser-work' 'test-chaos interop | idle-deny idle-doc-check' test-alone smoke

.PHONY: test-last
test-last: ## what CI runs last: years of billing, MySQL, and every page and tutorial in a browser; HEARTH_TEST_SKIP=mysql goes on without it
	@LINTS=1 bash .ci/stages test-last 'build-tests | tools-slow console-modules' 'low-test-billing-years low-test-mysql | browser-pages'

.PHONY: check
check: tools tools-slow fmt links lint clippy deny doc console-check tests conformance

.PHONY: fmt
fmt:
	$(CARGO) fmt --all --check

# Cargo repeats the warnings of what it need not compile again.
.PHONY: clippy
clippy: LINTS = 1
clippy: build-tests ## builds all tests, and fails on a warning of clippy
	@! $(TEST) --no-run --message-format short 2>&1 | grep -E '(^|: )warning'

# Makes a target beside the browser tests. Node tests run dozens of threads, and at equal priority can starve the few of a browser.
low-%:
	@nice -n 5 $(MAKE) $*

# Makes a target with only the CPU time that no test wants. The chaos tests leave more of it than the browser tests.
idle-%:
	@$$(chrt --idle 0 true 2>/dev/null && echo chrt --idle 0 || echo nice -n 19) $(MAKE) $*

LINT_PYTHON = "$(CURDIR)/.tools/lint/bin/python" -B

.PHONY: links
links: needs-lint ## files and anchors that Markdown links to, and the pages that sources and messages name
	@$(LINT_PYTHON) .ci/lint/links.py

.PHONY: lint
lint: needs-lint needs-shellcheck console-modules ## Biome, Ruff, mypy and ShellCheck on all files but those in .ci/lint/exempt.txt
	@$(LINT_PYTHON) -m unittest discover --quiet --start-directory .ci/lint
	@$(LINT_PYTHON) .ci/lint/lint.py

.PHONY: lint-fix
lint-fix: needs-lint needs-shellcheck console-modules ## formats those files, and applies the safe corrections
	@$(LINT_PYTHON) .ci/lint/lint.py --fix

.PHONY: deny
deny: needs-deny
	$(DENY) check licenses bans sources

.PHONY: doc
doc:
	RUSTDOCFLAGS="-D warnings" $(CARGO) doc --workspace $(DEBUG) --no-deps --document-private-items --keep-going

# The lints of `doc` on the libraries, in a fraction of its time.
.PHONY: doc-check
doc-check:
	RUSTDOC="$(CURDIR)/.ci/rustdoc" $(TEST) --doc

# Of the whole workspace, so that it shares its dependencies with the tests.
EXAMPLE = $(TEST_CARGO) run --quiet $(DEBUG) --example
MESSAGES = $(EXAMPLE) descriptors

.PHONY: codes
codes: ## writes the console's table of codes and docs/reference/codes.md from protocol/codes
	$(EXAMPLE) codes

.PHONY: console
console: console-modules codes ## builds node/console/dist, the web console: after each change of its sources or of the API
	$(MESSAGES) | ($(IN_CONSOLE) && npm run --silent generate)
	$(IN_CONSOLE) && npm run --silent build

# Whoever builds hearth needs no Node.js: what is built is kept in version control, and has to be of the present sources.
.PHONY: console-check
console-check: console-modules ## the tests of the web console, and whether node/console/dist is of the present sources
	$(MESSAGES) | ($(IN_CONSOLE) && npm run --silent generate -- ../../target/console/generated)
	$(IN_CONSOLE) && npm run --silent test && npm run --silent build -- --outDir ../../target/console/dist --emptyOutDir
	@diff -r node/console/src/api/generated target/console/generated && diff -r node/console/dist target/console/dist || \
	    { echo "node/console/dist is of older sources: run make console, and commit what it writes"; exit 1; }

.PHONY: console-browser
console-browser: console-modules build-tests ## the web console in a real browser, on a real cluster (about 15 minutes)
	$(IN_MEMORY) $(SKIP) run "all browser tests" mariadb chromium letters -- npm --prefix node/console run --silent test:browser -- $(FILES)

# The browser tests that go through every page, every tutorial, and a cluster that grows.
PAGE_TESTS = browser/console.test.ts browser/tutorials.test.ts browser/one-place.test.ts

.PHONY: browser-work
browser-work:
	@$(MAKE) console-browser FILES="$(PAGE_TESTS:%=--exclude %)"

.PHONY: browser-pages
browser-pages:
	@$(MAKE) console-browser FILES="$(PAGE_TESTS)"

.PHONY: console-modules
console-modules: needs-node
	@$(IN_CONSOLE) && { cmp -s package-lock.json node_modules/.installed || { npm ci --silent && cp package-lock.json node_modules/.installed; }; }

# The test programs of `make test`.
LIBRARIES = --lib --bins --test library

.PHONY: build-first-tests
build-first-tests: needs-compiler
	$(call announce,$(TARGET)/debug/hearth,hearth with its tests,about 16 minutes)
	$(TEST) --no-run $(LIBRARIES) --test suite

.PHONY: build-tests
build-tests: needs-compiler
	$(TEST) --no-run

# Those of the libraries' tests that start a database.
DATABASE_TESTS = server_tests:: pipeline:: slot_ledger::
# Tests that measure fractions of a second, or that an election on a busy machine would fail.
ALONE = scenarios::short_cuts scenarios::many_lines

.PHONY: tests
tests: ## the Rust tests whose name contains ONLY: make tests ONLY=billing::runs
	$(TEST) -- --test-threads $(THREADS) $(ONLY)

# The node tests of `make test`: the layers, a plant from its first start to a bill, and a cluster that loses its leader.
CLUSTER_TESTS = layers:: tutorial:: cluster:: billing::runs:: heat::a_finding_opens

.PHONY: test-cluster
test-cluster:
	$(IN_MEMORY) $(TEST) --test suite -- --test-threads $(SHARED_THREADS) --skip on_mysql $(CLUSTER_TESTS)

.PHONY: test-node
test-node:
	$(IN_MEMORY) $(TEST) --test suite -- --test-threads $(SHARED_THREADS) --skip on_mysql --skip billing::years:: $(CLUSTER_TESTS:%=--skip %)

.PHONY: test-billing-years
test-billing-years:
	$(IN_MEMORY) $(TEST) --test suite -- --test-threads $(SHARED_THREADS) billing::years::

.PHONY: test-libraries
test-libraries:
	$(IN_MEMORY) $(TEST) $(LIBRARIES) -- --test-threads $(FEW_THREADS) $(DATABASE_TESTS:%=--skip %)

.PHONY: test-stores
test-stores:
	$(IN_MEMORY) $(TEST) $(LIBRARIES) -- --test-threads $(SHARED_THREADS) $(DATABASE_TESTS)

.PHONY: test-simulation
test-simulation:
	$(TEST) --test simulation --bench decode -- --test-threads $(FEW_THREADS)

.PHONY: test-chaos
test-chaos:
	$(TEST) --test chaos -- --test-threads $(FEW_THREADS) $(ALONE:%=--skip %)

.PHONY: test-alone
test-alone:
	$(TEST) --test chaos -- --test-threads 1 $(ALONE)

.PHONY: conformance
conformance: needs-compiler ## the tests on telegrams of real meters, if their folder is there: HEARTH_FRAMES names it
	@if [ -d "$(HEARTH_FRAMES)" ]; then \
	    HEARTH_FRAMES="$$(realpath "$(HEARTH_FRAMES)")" $(TEST) --test library --test suite --test chaos conformance -- --ignored; \
	else \
	    $(SKIP) record "not run" "no corpus in $(HEARTH_FRAMES) (HEARTH_FRAMES)" "the conformance tests"; \
	fi

.PHONY: test-mysql
test-mysql: needs-compiler ## the tests of the database, the writer, the ledger, billing runs, heat and a conversion on MySQL 8.4 (about 10 minutes)
	@$(SKIP) install mysql
	$(IN_MEMORY) HEARTH_TEST_SERVER=mysql $(TEST) --lib -- --test-threads $(FEW_THREADS) $(DATABASE_TESTS) --skip galera
	$(IN_MEMORY) HEARTH_TEST_SERVER=mysql $(TEST) --test suite -- --test-threads $(FEW_THREADS) on_mysql alarms::rules::a_failure releases::data::format_1_is_named command_history billing::runs billing::lists billing::restore billing::sharing billing::continuity billing::doubts billing::delivery connect::feed heat::derived heat::figures heat::labels heat::names heat::now heat::rooms profiles_in_cluster::a_profile_is

.PHONY: test-release
test-release: tools needs-chaos ## before a release: pinned schedules, planted bugs, random years, MySQL, fuzzing, upgrades, the install test, chaos and property tests on new seeds (about 3 hours; needs root; PARTS="years chaos")
	@bash .ci/test-release $(PARTS)

.PHONY: test-long
test-long: needs-compiler needs-mariadb ## the short forms of three benchmarks, and a demo with a long outage of the database (about 4 minutes)
	$(TEST) --test chaos -- --test-threads 1 measurements:: demo:: --ignored

.PHONY: test-years
test-years: needs-compiler needs-mariadb ## SEEDS random years of a clerk's work from FIRST_SEED on, and the planted bugs of billing (up to 35 minutes)
	SEEDS="$(SEEDS)" FIRST_SEED="$(FIRST_SEED)" $(TEST) --test suite billing::years:: -- --ignored

.PHONY: test-libreoffice
test-libreoffice: needs-compiler needs-mariadb needs-libreoffice ## every kind of XLSX and CSV export, opened by LibreOffice (about 1 minute)
	$(TEST) --test suite libreoffice:: -- --ignored

.PHONY: test-s3
test-s3: needs-compiler needs-mariadb needs-s3 ## the archive in a real S3 server, and read by DuckDB (about 1 minute)
	$(TEST) --test suite billing::archive:: -- --ignored

.PHONY: test-upgrade
test-upgrade: needs-mariadb needs-chaos needs-mosquitto programs build-tests ## builds the last release from the git history, and upgrades three nodes of it: under load, and under random faults (MINUTES=10)
	released=$$(bash .ci/build-release $(PREVIOUS_RELEASE))/hearth && \
	HEARTH_RELEASED=$$released $(TEST) --test chaos rolling_upgrade:: -- --ignored --nocapture && \
	$(TARGET)/debug/chaos run --minutes $(or $(MINUTES),10) --released "$$released"

.PHONY: interop
interop: needs-compiler ## simulated meters read by foreign masters, and a foreign slave read by us; fetches both into .tools
	@$(SKIP) install interop
	$(TEST) --test suite --test chaos interop:: -- --ignored --nocapture

.PHONY: release-hearth
release-hearth: needs-compiler
	$(call announce,$(TARGET)/release/hearth,an optimised hearth,about 80 CPU minutes, so an hour or so)
	$(CARGO) build --release --locked -p node -p chaos --bin hearth

.PHONY: release
release: needs-compiler ## target/release/hearth, and the simulated meters beside it
	$(call announce,$(TARGET)/release/hearth,an optimised hearth,about 80 CPU minutes, so an hour or so)
	$(CARGO) build --release --locked -p node -p chaos

.PHONY: dist
dist: needs-dist release-hearth ## target/dist: an archive of the stripped hearth, its debug symbols apart, and their checksums
	bash packaging/dist release

.PHONY: pictures
pictures: needs-mariadb needs-pictures console-modules programs ## the pictures of the README and of the tutorials, taken from the demo (about 6 minutes)
	bash docs/pictures/take

.PHONY: deb
deb: needs-packaging release ## Debian packages in target/deb: the node with its systemd unit, and the simulated meters
	bash packaging/build release

.PHONY: deb-test
deb-test: needs-packaging programs ## the package in a fresh Debian: install, run, upgrade, remove (about 2 minutes; needs root)
	bash packaging/test

.PHONY: install-test
install-test: needs-mariadb needs-packaging needs-dist needs-podman programs ## `hearth up` and a meter: from the archive, the packages, the container and `cargo install --git` (about 10 minutes; needs root)
	bash packaging/install-test

.PHONY: image
image: needs-image deb ## target/image/hearth.qcow2: Debian 12 with hearth for OpenStack (about 3 minutes after the packages; needs root)
	bash packaging/image/build "$$(ls -t target/deb/hearth_*.deb | head -n 1)" target/image/hearth.qcow2

# An image with the programs as they are built for tests.
.PHONY: image-test
image-test: needs-packaging needs-image needs-emulator programs ## such an image in an emulated machine: boots, and joins a cluster by its user data (about 10 minutes; needs root)
	DEB_COMPRESSION=0 bash packaging/build debug 1.0.0 >/dev/null
	bash packaging/image/build "target/deb/hearth_1.0.0_$$(dpkg --print-architecture).deb" target/image/test.qcow2
	bash packaging/image/test target/image/test.qcow2 $(TARGET)/debug/hearth
	rm -f target/image/test.qcow2 target/deb/hearth*_1.0.0_*.deb

.PHONY: monitoring-check
monitoring-check: needs-prometheus programs ## the alert rules, and what a real node counts, by Prometheus' own checks
	bash packaging/monitoring/check $(TARGET)/debug/hearth

.PHONY: openstack-up
openstack-up: needs-openstack ## a small real OpenStack on this machine (3 to 5 minutes the first time; needs root): chaos/openstack/README.md
	@bash chaos/openstack/up

.PHONY: openstack-down
openstack-down: ## stops it, and the servers in it
	@bash chaos/openstack/down

.PHONY: programs
programs: needs-compiler ## target/debug/hearth, and the simulated meters beside it: built much sooner than a release, and slower
	$(call announce,$(TARGET)/debug/chaos,hearth,about 10 minutes)
	$(BUILD) --bins

.PHONY: smoke
smoke: build-tests ## a short demo; its logs and its ledger stay in target/smoke
	rm -rf $(TARGET)/smoke
	$(SKIP) run "the short demo" mariadb -- $(TARGET)/debug/hearth demo --exit-after 20s --keep $(TARGET)/smoke

.PHONY: scenarios
scenarios: needs-mariadb needs-chaos needs-mosquitto programs ## every named fault on real processes, with what has to hold (about 7 minutes)
	$(TARGET)/debug/chaos scenario run --all

.PHONY: simulate
simulate: needs-compiler ## the consensus and the lease in virtual time, with 10,000 seeds (SEEDS and FIRST_SEED say otherwise); SEED=17 replays one
	SEED="$(SEED)" SEEDS="$(SEEDS)" FIRST_SEED="$(FIRST_SEED)" $(TEST) --test simulation -- --ignored --nocapture

.PHONY: chaos
chaos: needs-mariadb needs-chaos needs-mosquitto release ## the pinned schedules, then random faults with several seeds and mixed versions (about 3.5 hours; SEEDS="7" MINUTES=5; as root for all faults)
	bash .ci/chaos $(TARGET)/release $(PREVIOUS_RELEASE) $(or $(MINUTES),20) $(or $(SEEDS),1 2 3 4 5 6 7 8)

.PHONY: chaos-bugs
chaos-bugs: needs-mariadb needs-chaos needs-mosquitto programs ## plants each bug, and measures how soon the chaos suite finds it (about 40 minutes; needs root)
	$(TARGET)/debug/chaos bugs $(ARGS)

.PHONY: openstack-demo
openstack-demo: needs-mariadb needs-openstack programs ## nodes on a small real OpenStack, which come and go with the load (about 4 minutes; needs root)
	bash chaos/openstack/demo $(TARGET)/debug

.PHONY: openstack-faults
openstack-faults: needs-mariadb needs-openstack programs ## what can go wrong with a cloud, tried on the same one (about 30 minutes; needs root): FAULTS="quota away" tries only these
	bash chaos/openstack/faults $(TARGET)/debug $(FAULTS)

.PHONY: fuzz
fuzz: needs-compiler needs-fuzz ## what must hold of any bytes, 10 minutes for each target (FUZZ_SECONDS says otherwise)
	@bash .ci/fuzz $(FUZZ_SECONDS)

.PHONY: fuzz-short
fuzz-short: needs-compiler needs-fuzz ## the same, 5 seconds for each target
	@bash .ci/fuzz 5

.PHONY: bench-decode
bench-decode: needs-compiler ## ns a telegram, from its bytes to scaled values, over the telegrams of real meters
	$(CARGO) bench --quiet --locked -p meter-protocols --bench decode

.PHONY: bench
bench: bench-decode bench-drain bench-pool bench-steady bench-efficiency bench-search bench-commands bench-failover bench-billing ## every measurement, one after the other (1 to 2 hours)

.PHONY: bench-compare
bench-compare: needs-mariadb needs-lint release ## the headline benchmarks with the previous release and this tree in turns, and their ratios (about 3 hours; ARGS="--only push --rate 50000")
	$(LINT_PYTHON) .ci/bench_compare.py "$$(bash .ci/build-release $(PREVIOUS_RELEASE) release)" $(TARGET)/release $(ARGS)

.PHONY: bench-drain
bench-drain: needs-mariadb release ## a backlog of 3 million rows into MariaDB beside its own LOAD DATA (7 to 25 minutes; ARGS="--rounds 3" for 300,000 rows)
	$(TARGET)/release/chaos drain $(or $(ARGS),--rows 3000000 --meters 120000)

.PHONY: bench-pool
bench-pool: needs-mariadb release ## 6 million rows, 8 days of 7,815 meters, into a server with 128 MB of memory: the last day beside the first (about 4 minutes)
	$(TARGET)/release/chaos drain --grow --rounds 16 --rows 375120 --meters 7815 --pool-mib 128

.PHONY: bench-steady
bench-steady: needs-mariadb release ## 50,000 meters read every 10 s: from the line to the committed row, memory, processors (about 12 minutes; ARGS="--mbus")
	$(TARGET)/release/chaos steady --rss-percent 5 $(ARGS)

.PHONY: bench-steady-short
bench-steady-short: needs-mariadb release ## the same with 5,000 meters for 20 seconds (about 1 minute)
	$(TARGET)/release/chaos steady --rate 500 --seconds 20 --warm-up 12 $(ARGS)

.PHONY: bench-city
bench-city: needs-mariadb release ## a million meters read every 15 minutes, the console open, the leader killed (about 65 minutes, 12 GB; ARGS="--meters 100000")
	$(TARGET)/release/chaos city $(ARGS)

.PHONY: bench-nodes
bench-nodes: needs-mariadb release ## from 3 nodes to 50 and back, with 100,000 meters being read (about 15 minutes, 6 GB; ARGS="--nodes 30")
	$(TARGET)/release/chaos nodes $(ARGS)

.PHONY: bench-push
bench-push: needs-mariadb release ## 20,000 encrypted telegrams a second from 500,000 radio meters, each posted twice: time to the acknowledgement, losses, memory (10 minutes and the import; ARGS="--meters 50000 --rate 2000")
	$(TARGET)/release/chaos push --mb-max 700 $(ARGS)

.PHONY: bench-feed
bench-feed: needs-mariadb release ## a webhook at 5,000 readings a second, a reader that catches up, and a backlog with and without the feed (about 13 minutes)
	$(TARGET)/release/chaos push --feed --meters 50000 --rate 5000 --interval-s 10 --copies 1 --seconds 120
	$(TARGET)/release/chaos drain --without-feed --rounds 9 --rows 600000 --meters 24000

.PHONY: bench-archive
bench-archive: needs-mariadb release ## a day of 10,000 meters moves to the archive: its bytes there and in the database, and the time (about 2 minutes)
	$(TARGET)/release/chaos archive $(ARGS)

.PHONY: bench-scale
bench-scale: release ## a thousand to a million silent meters: import, memory, rest, a killed leader (about 10 minutes)
	$(TARGET)/release/chaos scale $(ARGS)

.PHONY: test-database
test-database: release ## the tests of the database and the drain on any server: make test-database URL=mysql://user:password@host:port
	HEARTH_TEST_DATABASE="$(URL)" $(CARGO) test -p hearth-store-tests --locked server_tests::
	$(TARGET)/release/chaos drain --mysql "$(URL)"

.PHONY: bench-efficiency
bench-efficiency: release ## 60 meters on lines of 300, 2400 and 9600 bit/s: how much of the lines' time is used (about 11 minutes)
	$(TARGET)/release/chaos efficiency

.PHONY: bench-estimation
bench-estimation: needs-compiler ## errors of estimates on real substations: make bench-estimation DATA=FOLDER (docs/develop/benchmarks.md)
	$(CARGO) run --quiet --release --locked -p hearth-vee --example gaps -- $(DATA)

.PHONY: bench-bills
bench-bills: needs-compiler ## damaged and clean histories through the high/low check: make bench-bills DATA=FOLDER SEED=1 (docs/develop/benchmarks.md)
	DATA="$$(realpath "$(DATA)")" SEED="$(SEED)" $(CARGO) test --quiet --release --locked -p hearth-high-low -- --ignored --nocapture

.PHONY: bench-findings
bench-findings: needs-compiler ## false findings and planted faults in real series: make bench-findings DATA=FOLDER (docs/develop/benchmarks.md)
	$(CARGO) run --quiet --release --locked -p hearth-heat --features trials --example findings -- $(DATA) $(ARGS)

.PHONY: bench-towns
bench-towns: needs-compiler ## false findings and planted faults in generated towns (about 5 minutes; SEEDS="1 2")
	$(CARGO) run --quiet --release --locked -p hearth-heat --features trials --example findings -- towns $(or $(SEEDS),$$(seq 201 206))

.PHONY: bench-billing
bench-billing: needs-mariadb release ## a month's billing run of 10,000 and 100,000 meters: time, memory, the total (about 6 minutes; ARGS="--meters 1000,10000")
	$(TARGET)/release/chaos billing --mb-max 500 --rise-mb-max 73 --ratio-max 12 $(ARGS)

.PHONY: bench-sharing
bench-sharing: needs-mariadb release ## a year's run for 100,000 homes with five allocators each, and its statements as PDF files (about 17 minutes; ARGS="--homes 10000")
	$(TARGET)/release/chaos billing --mb-max 600 --rise-mb-max 120 $(or $(ARGS),--homes 100000)

.PHONY: bench-heat
bench-heat: needs-mariadb release ## 100,000 meters: the heat analysis, planted faults, and the pages with a year of history (about 50 minutes, 25 GB of disk)
	$(TARGET)/release/chaos heat --found-percent-min 95 $(ARGS)

.PHONY: bench-read-rates
bench-read-rates: needs-mariadb release ## 100,000 meters with a year's ledger: read rates and unread meters (about 45 minutes; ARGS="--meters 1000000 --slots 4")
	$(TARGET)/release/chaos read-rates $(ARGS)

.PHONY: bench-search
bench-search: release ## a line of 2400 bit/s searched for 250 secondary addresses: probes, time, all found (about 10 minutes)
	$(TARGET)/release/chaos search

.PHONY: bench-commands
bench-commands: needs-etcd release ## commands a second from 1, 64 and 256 clients, beside etcd on the same machine (about 2 minutes)
	$(TARGET)/release/chaos commands

.PHONY: bench-failover
bench-failover: release ## 20 kills of the leader and 20 of a follower: how long until the others go on (about 10 minutes)
	$(TARGET)/release/chaos failover --runs 20

.PHONY: audit
audit: needs-deny ## known vulnerabilities of what we depend on; needs the network
	$(DENY) check advisories

.PHONY: tools
tools: needs-compiler needs-curl ## installs what `make test` needs, by apt
	@$(SKIP) install mariadb galera faketime openid mosquitto letters

.PHONY: tools-slow
tools-slow: tools needs-lint needs-shellcheck needs-node needs-deny
	@$(SKIP) install mysql iproute chaos ser2net chromium interop

needs-%:
	@bash .ci/need $*
