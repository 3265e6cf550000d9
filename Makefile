# CONFIG=release builds `build`, `testnet` and `torture` with optimization. They share one debug build with the tests
# otherwise.
CONFIG ?= debug

.DEFAULT_GOAL := help
.PHONY: help setup build build-tests build-regressions deb image test test-all test-long test-package test-book attacks torture lint testnet bench regressions simulate explore sanitize mutants fuzz

testnet: ARGS ?= --nodes 5 --replay 60

# One debug build serves all, with the targets that decide optimized in it (Package.swift).
export P2PNODE_OPTIMIZE = 1

# Each module is compiled in one go and without what a debugger needs, which makes a first build quicker. QUICK= builds as
# SwiftPM does by itself. The index stays, since tests are found through it.
QUICK ?= -debug-info-format none \
  $(addprefix -Xswiftc ,-whole-module-optimization -num-threads 2 -disable-batch-mode -no-emit-module-separately-wmo \
    -index-ignore-system-modules)
# The compiler is some 5 % quicker with this allocator.
ALLOCATOR = $(addprefix LD_PRELOAD=,$(firstword $(wildcard /usr/lib*/*/libmimalloc.so.*)))
# SwiftPM reads all manifests again when any variable has changed, and then passes the traits of dependencies in a new
# random order, which compiles them again.
SWIFT_BUILD = env $(addprefix -u ,MAKEFLAGS MAKELEVEL MFLAGS MAKEOVERRIDES ARGS LONG SHLVL OLDPWD _ P2PNODE_TEST_ALL) \
  $(ALLOCATOR) MIMALLOC_LARGE_OS_PAGES=1 SWIFT_DETERMINISTIC_HASHING=1 swift build
BUILD = $(SWIFT_BUILD) -c $(CONFIG) $(if $(filter debug,$(CONFIG)),$(QUICK))
# With the plan that a build of one product has left behind, a build of everything would also compile the tools of all
# dependencies: seven minutes of C++. A new plan takes 15 s, so only a plan that is newer than the last such build goes.
WHOLE = { [ .build/$(1).yaml -ot .build/$(1).whole ] || rm -f .build/$(1).yaml; } && $(2) && touch .build/$(1).whole

# The pure targets alone, in release: a fraction of the whole, for whatever simulates, measures or counts. With Swift's
# runtime linked in, as in the Debian package.
CORE_BUILD = P2PNODE_ONLY=core $(SWIFT_BUILD) --scratch-path .build-core -c release --static-swift-stdlib \
  -debug-info-format none
CORE = .build-core/release

help:
	@echo 'make testnet   start a local market of 5 nodes with real offers and bids, and open a console on it'
	@echo '               (ARGS="--nodes 8 --replay 200 --exit" instead; ARGS=--help lists the options)'
	@echo 'make test      test every feature once (ARGS="--filter NAME" for some tests)'
	@echo 'make test-all  the same, and what repeats it at length: more seeds, attacks, sanitizer, torture, benchmarks'
	@echo 'make test-book check the order book alone: its tests under the address sanitizer, then ten million random'
	@echo '               operations against a plain reference (OPERATIONS=N for more or fewer)'
	@echo 'make attacks   attack an optimized node and measure what its honest peers notice'
	@echo 'make torture   kill nodes while they trade, cut their power, break their disks and set their clocks, and look'
	@echo '               whether anything is lost (ARGS="--cycles 1000 --json"; ARGS=--help; docs/TESTING.md)'
	@echo 'make build     build everything'
	@echo 'make deb       build a Debian package in dist/ (docs/OPERATIONS.md)'
	@echo 'make image     build a root file system for a container in dist/'
	@echo 'make test-package'
	@echo '               build both, and install, run and uninstall them in a new Debian, as root'
	@echo 'make bench     measure the order book and whole nodes, in release (ARGS="--only book", ARGS="--replay" for real'
	@echo '               offers and demand; ARGS=--help; docs/TESTING.md)'
	@echo 'make regressions  count what fixed inputs cost, allocations and instructions, against thresholds'
	@echo 'make simulate  run simulated networks of real nodes (ARGS="--seed 7 --trace"; ARGS=--help; docs/TESTING.md)'
	@echo 'make explore   go through everything that can happen in small markets of real nodes (ARGS=--deep; docs/TESTING.md)'
	@echo 'make sanitize  simulate 60 seeds under the address sanitizer, optimized like a release'
	@echo 'make mutants   plant bugs in a copy of the sources, and check that the simulator finds them'
	@echo 'make fuzz      run each parser under libFuzzer for a minute (ARGS="--seconds 10 --only entry"; ARGS=--help)'
	@echo 'make lint      check the format of Swift sources, and lint Python, shell and JavaScript (docs/TESTING.md)'
	@echo 'make setup     install the system packages that the build and the tests need, when any is missing'
	@echo 'CONFIG=release makes build, testnet and torture optimize. QUICK= builds for a debugger.'

setup:
	@scripts/setup --tests

build:
	@scripts/setup
	@$(call WHOLE,$(CONFIG),$(BUILD))

# Standard output is the file's path.
deb image:
	@scripts/setup --package
	@scripts/package $@

test-package:
	@scripts/setup --test-package
	@image=$$(scripts/package image | tail -n 1) && scripts/test-package "$${image%.tar.gz}.deb" "$$image"

build-tests:
	@scripts/setup --tests
	@$(call WHOLE,debug,$(SWIFT_BUILD) --build-tests $(QUICK))

build-regressions:
	@scripts/setup --tests
	@$(CORE_BUILD) --product regressions >&2

test: build-tests
	@$(if $(LONG),LONG=1) scripts/test $(ARGS)

test-all: LONG = 1
test-all: test test-long

test-long: build-tests
	@scripts/test-long

# Two builds of the book alone. There are no XCTest tests, and XCTest leaks a little, which the sanitizer would report.
test-book: OPERATIONS ?= 10000000
test-book:
	@scripts/setup
	P2PNODE_ONLY=book swift test --scratch-path .build-book --sanitize=address --disable-xctest $(QUICK)
	$(CORE_BUILD) --product BookCheck
	"$(CORE)/BookCheck" --operations $(OPERATIONS)

# The tests are the usual debug build; the node that they start is not.
attacks: export P2PNODE_BINARY = $(shell swift build -c release --show-bin-path)/p2pnode
attacks: export P2PNODE_SHOW_ROUND_TRIPS = 1
attacks: build-tests
	swift build -c release --product p2pnode
	scripts/test --filter AttackTests

# Standard output is the table's or the JSON document's.
torture:
	@scripts/setup
	@for product in p2pnode faults torture; do $(BUILD) --product $$product >&2 || exit 1; done
	@"$$(swift build -c $(CONFIG) --show-bin-path)/torture" $(ARGS)

lint:
	find Package.swift Benchmarks Sources Tests Testnet -name '*.swift' -not -path '*/Generated/*' -print0 \
	  | xargs -0 swift format lint --strict
	@scripts/setup --lint
	.build-lint/bin/python3 scripts/lint

# What is built is told on standard error: standard output is the testnet's, so that `--exit --json` can be piped. What
# the providers' containers need is fetched meanwhile; where it cannot be had, the testnet says so. Only root can run them.
testnet: CONTAINERS = { [ "$$(id -u)" -eq 0 ] && scripts/setup --testnet && scripts/testnet-image; }
testnet:
	@scripts/setup
	@$(if $(findstring --chain,$(ARGS)),scripts/setup --chain)
	@$(if $(findstring --exit,$(ARGS)),,$(CONTAINERS) > /dev/null 2>&1 &) \
	  for product in p2pnode testnet; do $(BUILD) --product $$product >&2 || exit 1; done; wait
	@"$$(swift build -c $(CONFIG) --show-bin-path)/testnet" $(ARGS)

simulate: ARGS ?= --seeds 100
simulate explore:
	@scripts/setup
	@$(CORE_BUILD) --product simulate >&2
	@"$(CORE)/simulate" $(filter explore,$@) $(ARGS)

# Finds memory errors that only optimized code has: the simulator runs everything that decides in a node. Leaks are not
# looked for.
sanitize: export P2PNODE_ONLY = core
sanitize:
	@scripts/setup
	@$(SWIFT_BUILD) --scratch-path .build-asan -c release --sanitize=address -debug-info-format none --product simulate >&2
	@ASAN_OPTIONS=detect_leaks=0 .build-asan/release/simulate --seeds 60

mutants:
	@scripts/setup --tests
	@scripts/mutants $(ARGS)

# The node's rows need the whole package, all others its core. Standard output is the table's or the JSON document's.
BENCH_NODE = $(if $(findstring --only,$(ARGS)),$(findstring node,$(ARGS))$(findstring streams,$(ARGS)),$(if $(filter --replay --help,$(ARGS)),,node))
BENCH_BUILD = $(if $(BENCH_NODE),$(SWIFT_BUILD) -c release,$(CORE_BUILD))
bench:
	@scripts/setup
	@$(if $(BENCH_NODE),scripts/setup --chain || true)
	@$(if $(BENCH_NODE),$(BENCH_BUILD) --product p2pnode >&2,:)
	@$(BENCH_BUILD) --product benchmarks >&2
	@"$$($(BENCH_BUILD) --show-bin-path)/benchmarks" $(ARGS)

# Counted, not timed: the same on a busy machine.
regressions: build-regressions
	@scripts/regressions "$(CORE)/regressions" $(ARGS)

# Keeps what it finds under Tests/Fixtures/fuzz, and fails then.
fuzz:
	@scripts/setup
	@scripts/fuzz $(ARGS)
