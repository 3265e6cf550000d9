# The project's tasks. `make help-all` lists them; scripts/build explains CONFIG and QUICK.

.DEFAULT_GOAL := help
SCENARIOS := $(notdir $(sort $(wildcard Tests/Scenarios/*)))
.PHONY: help help-all setup build build-tests release deb image tar wheel testnet lint test test-more test-module test-all \
  scenario test-month test-seeds test-optimized test-races test-book attacks torture simulate sanitize mutants fuzz bench \
  regressions

help:
	@echo 'make testnet       Start a local market, and open its console.'
	@echo 'make test          Check that the product works. ARGS="--filter NAME" selects tests.'
	@echo 'make lint          Check Swift formatting; lint Python, shell and JavaScript.'
	@echo 'make release       Build every package into dist/, and test each. Needs root.'
	@echo 'make help-all      List every task.'

help-all: help
	@echo
	@echo 'make setup         Install the packages that the build and the tests need.'
	@echo 'make build         Build everything.'
	@echo 'make test-more     Run the tests that CI adds to `make test`.'
	@echo 'make test-module   Build incrementally and run one test module (MODULE=NAME).'
	@echo 'make test-all      Run all those tests and the long ones.'
	@echo
	@echo 'make deb           Build only the Debian package. Likewise: tar, wheel, image.'
	@echo '                   make release ARGS="tar wheel" also tests them.'
	@echo 'make scenario      Try the product with outside software. Most need root. NAME is one of:'
	@echo '                   $(SCENARIOS).'
	@echo 'make test-month    Rehearse 35 days of a market behind routers. Needs root.'
	@echo 'make test-seeds    Audit the ledger with the 2,000 seeds of this commit.'
	@echo
	@echo 'make simulate      Run simulated networks of real nodes. ARGS=explore checks every state of small ones.'
	@echo 'make sanitize      Simulate 60 seeds under the address sanitizer.'
	@echo 'make test-optimized  Run the tests against the program that is packaged.'
	@echo 'make test-races    Run the process tests on nodes under the thread sanitizer.'
	@echo 'make mutants       Plant bugs, and check that the simulator finds them.'
	@echo 'make fuzz          Run each parser under libFuzzer for a minute.'
	@echo 'make torture       Kill trading nodes and break their disks and clocks.'
	@echo 'make attacks       Attack an optimized node, and measure its honest peers.'
	@echo 'make test-book     Check the order book against a reference (OPERATIONS=N).'
	@echo 'make bench         Measure the order book and whole nodes in a release build.'
	@echo 'make regressions   Count allocations and instructions against thresholds.'
	@echo
	@echo 'ARGS=--help lists the options of testnet, simulate, torture, test-month, fuzz and bench.'
	@echo 'CONFIG=release optimizes build, testnet and torture. QUICK= builds for gdb.'
	@echo 'PACKAGED=1 gives test-month the program that is packaged.'

# Building

setup:
	@scripts/setup --tests

build:
	@scripts/setup
	@scripts/build all

build-tests: setup
	@scripts/build-with-progress tests

release:
	@scripts/setup --testnet
	@scripts/setup --test-package
	@files=$$(scripts/package $(or $(ARGS),all)) && scripts/test-package $$files

# Prints the paths of the files.
deb image tar wheel:
	@scripts/setup --package
	@scripts/package $@

# Running

testnet:
	@scripts/setup
	@scripts/testnet $(ARGS)

# Testing

lint:
	find Package.swift Benchmarks Sources Tests Testnet -name '*.swift' -not -path '*/Generated/*' -print0 \
	  | xargs -0 swift format lint --strict
	@scripts/setup --lint
	.build/lint/bin/python3 scripts/lint

# This build has no `simulate`, so no filter may select its tests.
test: setup
	@scripts/build-with-progress quick-tests
	@scripts/test --tier quick --skip SimulateCommandTests $(ARGS)

test-more: build-tests
	@scripts/test --tier more --log .build/test-more.log $(ARGS)

test-module: setup
	@folder=$$(scripts/build module "$(MODULE)") && scripts/test --build "$$folder" $(or $(ARGS),--filter .)

test-all: build-tests
	@scripts/test --tier quick --tier more --tier long
	@scripts/test-long

# Both scripts of a scenario start in this folder, and get a folder of their own for the software.
scenario:
	$(if $(filter $(SCENARIOS),$(NAME)),,$(error NAME is "$(NAME)"; allowed: $(SCENARIOS)))
	@scripts/setup --tests
	@Tests/Scenarios/$(NAME)/install .build/scenarios/$(NAME)
	@Tests/Scenarios/$(NAME)/run .build/scenarios/$(NAME) $(ARGS)

test-month: setup
	@scripts/setup --chain
ifdef PACKAGED
	@packaged=$$(scripts/build release) && folder=$$(scripts/build product faults month) \
	  && "$$folder/month" --program "$$packaged/p2pnode" $(ARGS)
else
	@folder=$$(scripts/build product p2pnode faults month) && "$$folder/month" $(ARGS)
endif

# The commit chooses the seeds, so that nobody can repeat a batch until one passes.
test-seeds: setup
	@folder=$$(scripts/build core simulate) || exit; first=$$((0x$$(git rev-parse HEAD | cut -c 1-8))); \
	"$$folder/simulate" ledger --start $$first --seeds 400 --scenario restores; status=$$?; \
	"$$folder/simulate" ledger --start $$((first + 400)) --seeds 1600 && exit $$status

# The optimizer has faults of its own, which the debug build of the other tests cannot show.
test-optimized: build-tests
	@folder=$$(scripts/build release) && P2PNODE_BINARY="$$folder/p2pnode" scripts/test --tier quick --tier more $(ARGS)

test-races: build-tests
	@folder=$$(scripts/build races) && scripts/test-races "$$folder/p2pnode" $(ARGS)

test-book: OPERATIONS ?= 10000000
test-book:
	@scripts/setup
	scripts/build book-tests
	folder=$$(scripts/build core BookCheck) && "$$folder/BookCheck" --operations $(OPERATIONS)

# The tests are the usual debug build, and the node that they attack is optimized.
attacks: build-tests
	folder=$$(CONFIG=release scripts/build product p2pnode) \
	  && P2PNODE_BINARY="$$folder/p2pnode" P2PNODE_SHOW_ROUND_TRIPS=1 scripts/test --filter AttackTests

torture:
	@scripts/setup
	@folder=$$(scripts/build product p2pnode faults torture) && "$$folder/torture" $(ARGS)

simulate: ARGS ?= --seeds 100
simulate:
	@scripts/setup
	@folder=$$(scripts/build core simulate) && "$$folder/simulate" $(ARGS)

# Finds memory errors that only optimized code has. It does not look for leaks.
sanitize:
	@scripts/setup
	@folder=$$(scripts/build sanitized simulate) && ASAN_OPTIONS=detect_leaks=0 "$$folder/simulate" --seeds 60

mutants: setup
	@scripts/mutants $(ARGS)

# Fails when it finds something, and keeps the input under Tests/Fixtures/fuzz.
fuzz:
	@scripts/setup
	@scripts/fuzz $(ARGS)

# Measuring

bench:
	@scripts/setup
	@scripts/bench $(ARGS)

regressions: setup
	@folder=$$(scripts/build core regressions) && scripts/regressions "$$folder/regressions" $(ARGS)
