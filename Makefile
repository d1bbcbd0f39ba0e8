# `make load-small` shows what this is; `make test` proves it. Everything lands in .venv, .cache and results.

# macOS ships make 3.81, which has no .SHELLFLAGS: recipes chain their commands with && instead.
SHELL := /bin/sh
.DEFAULT_GOAL := help

COLLECTION := collections/ansible_collections/warren/load
TESTS := $(COLLECTION)/tests
VENV := .venv
# Relative, since the path of the checkout may hold anything.
BIN := $(VENV)/bin

# Which Python makes .venv: the one given, else one on PATH that will do (scripts/find-python).
PYTHON ?=

# Runs and tests use the tools of .venv, and no Python or Ansible of the caller's own.
export CALLERS_PATH := $(PATH)
export PATH := $(CURDIR)/$(BIN):$(PATH)
unexport ANSIBLE_INVENTORY ANSIBLE_COLLECTIONS_PATH PYTHONPATH PYTHONHOME
# Images for containers often set it. Only a part of .venv is compiled yet, so every start would compile the rest again.
unexport PYTHONDONTWRITEBYTECODE
# Ansible ignores the ansible.cfg of a folder that everybody can write to, as CI runners make them, unless it is named.
export ANSIBLE_CONFIG := $(CURDIR)/ansible.cfg
# It starts in no locale without UTF-8, nor in one that this machine lacks. macOS has no C.UTF-8.
export LC_ALL := $(or $(shell locale -a 2>/dev/null | grep -Eixm1 'C\.utf-?8'),en_US.UTF-8)
# Not empty under sudo in a checkout that the caller of sudo can write to.
UNDER_SUDO := $(shell [ "$$(id -u)" = 0 ] && [ "$${SUDO_UID:-0}" != 0 ] && find . -prune \( -user "$$SUDO_UID" -o -perm -002 \))
# In a container the user may have no home, or one that cannot be written; Ansible and pip need some.
ifeq ($(UNDER_SUDO),)
ifneq ($(shell (test -w "$${HOME:?}/.ansible" || mkdir "$$HOME/.ansible") 2>/dev/null || echo closed),)
export HOME := $(shell mkdir -p .cache/no-home && pwd -P)/.cache/no-home
endif
endif
export PIP_DISABLE_PIP_VERSION_CHECK := 1

.PHONY: help
help:
	@echo "make load-small   set up what is missing, then load-test the embedded sandbox"
	@echo "make load-medium  load-large, load-massive: the same with more; make load-custom ARGS='-e services=500 -e replicas=5'"
	@echo "make setup        only set up .venv"
	@echo "make check        lint and unit tests, for the work at hand"
	@echo "make test         quick linters, the quick unit tests and one load test"
	@echo "make test-rest    the other checks and tests that CI runs"
	@echo "make test ONLY=unit,molecule   parts of both: $(AREAS)"
	@echo "make contract WARREN_BINARY=PATH   the contract suite against the real Warren program"
	@echo "make test-long    what takes too long for CI; PART=contract, survival, clouds, hosts, manual, molecule or runs for one part"
	@echo "make test ONLY=macos           unit, contract and survival tests in a stand-in for macOS; needs root on Linux"
	@echo "make test-pythons the code for hosts on their oldest Pythons; make test-second-leg: a load test on the oldest Ansible"
	@echo "make benchmark    counts, error rates, and costs beside the previous release; set WARREN_BINARY for all"
	@echo "make confusion    how often verdicts are right, with and without defects: updates tests/benchmark/README.md"
	@echo "make coverage     the controller's statements that no test of CI runs; ARGS=unit for some tests only"
	@echo "make constraints  put the newest versions of all packages and their hashes into constraints.txt"
	@echo "make fuzz         gives every parser 10 000 inputs that nobody wrote"
	@echo "make test-kills   what kill -9 at random moments costs, in 100 runs; ARGS='--runs 20 --seed 7' for others, or to go on"
	@echo "make format       format the code; write the generated parts of docs/, and starter/"
	@echo "make clean        remove everything that make made, but for results"

# ------------------------------------------------------------------------------------------------- set-up

RUN_READY := $(VENV)/.ready-run
TEST_READY := $(VENV)/.ready-test

# Follows a command that failed: only root can change what an earlier release, or a test, wrote under sudo.
OR_ADVISE := || { [ "$$(id -u)" = 0 ] || [ -z "$$(find . -type d -user 0 ! -perm -002 2>/dev/null)" ] || \
	echo 'Some folders here belong to root. Take them back, and try again: sudo chown -RhP "$$(id -u):$$(id -g)" .' >&2; exit 1; }

ifneq ($(UNDER_SUDO),)
# The caller of sudo sets up, and so owns .venv. One that an earlier release made as root is replaced.
.PHONY: $(RUN_READY) $(TEST_READY)
$(RUN_READY) $(TEST_READY):
	@[ -L $(VENV) ] || [ ! -O $(VENV)/.made ] || rm -rf $(VENV)
	@PATH="$$CALLERS_PATH"; python="$(or $(PYTHON),$(BIN)/python)"; \
	"$$python" -Bc '' 2>/dev/null || python=$$(PYTHONDONTWRITEBYTECODE=1 scripts/find-python) && \
	"$$python" -B scripts/as_caller.py $(MAKE) --silent --no-print-directory $@
else
# .made holds the folder it was made in: a virtual environment does not survive a move. One whose Python is too old, or gone, is replaced too.
ifneq ($(shell { scripts/find-python $(BIN)/python >/dev/null && cat $(VENV)/.made; } 2>/dev/null),$(CURDIR))
.PHONY: $(VENV)/.made
endif
$(VENV)/.made:
	@rm -rf $(VENV) $(OR_ADVISE)
	@python=$$(PATH="$$CALLERS_PATH" scripts/find-python "$(PYTHON)") && \
	echo "==> making $(VENV) with $$python" && \
	"$$python" -m venv $(VENV)
	@# If a run with sudo created it, later runs without sudo could not write there.
	@mkdir -p results
	@pwd -P >$@

RUN_REQUIREMENTS := scripts/packages.py constraints.txt requirements.txt $(COLLECTION)/requirements.txt
$(RUN_READY): $(VENV)/.made $(RUN_REQUIREMENTS)
	@echo "==> installing requirements.txt into $(VENV)"
	@test -w $(VENV) && $(BIN)/python scripts/packages.py -r requirements.txt $(OR_ADVISE)
	@touch $@

# All files at once, so that a fresh clone resolves once.
TEST_REQUIREMENTS := requirements.txt $(TESTS)/requirements.txt $(TESTS)/lint-requirements.txt
$(TEST_READY): $(VENV)/.made $(RUN_REQUIREMENTS) $(TEST_REQUIREMENTS)
	@echo "==> installing $(TEST_REQUIREMENTS) into $(VENV)"
	@test -w $(VENV) && $(BIN)/python scripts/packages.py $(addprefix -r ,$(TEST_REQUIREMENTS)) $(OR_ADVISE)
	@touch $(RUN_READY) $@
endif

.PHONY: setup setup-test
setup: $(RUN_READY)
setup-test: $(TEST_READY)

# -------------------------------------------------------------------------------------------------- runs

# ARGS goes to ansible-playbook: make load-small ARGS='-e services=10'
LOADS := load-small load-medium load-large load-massive load-custom
# make takes -e NAME=VALUE and -i INVENTORY for options of its own, so the load test would run without them.
GIVEN_TO_MAKE := $(foreach name,$(.VARIABLES),$(if $(findstring command line,$(origin $(name))),$(name)))
NOT_PASSED_ON := $(strip $(foreach name,$(filter-out ARGS PYTHON ONLY PART ANSIBLE_%,$(GIVEN_TO_MAKE)),-e $(name)=$($(name))) \
	$(addprefix -i ,$(wildcard $(MAKECMDGOALS))))
ifneq ($(and $(filter $(LOADS),$(MAKECMDGOALS)),$(NOT_PASSED_ON)),)
$(error Write make $(filter $(LOADS),$(MAKECMDGOALS)) ARGS='$(strip $(ARGS) $(NOT_PASSED_ON))' instead, because only ARGS reaches the load test)
endif
.PHONY: $(LOADS)
$(LOADS): $(RUN_READY)
	@echo "==> ansible-playbook playbooks/$@.yml $(ARGS)"
	@$(BIN)/ansible-playbook playbooks/$@.yml $(ARGS)

# ------------------------------------------------------------------------------------------------- tests

RUN_SESSIONS := scripts/run_sessions.py
ONLY ?= test

# The recipes use exec so that a SIGTERM to make reaches the script, which then stops everything that the tests started.
AREAS := lint sanity unit contract integration survival molecule

.PHONY: test check $(AREAS) benchmark confusion fuzz test-rest test-long test-kills
test: $(TEST_READY)
	@exec $(BIN)/python $(RUN_SESSIONS) $(ONLY)

check $(AREAS) benchmark confusion fuzz: $(TEST_READY)
	@exec $(BIN)/python $(RUN_SESSIONS) $@

.PHONY: coverage
coverage: $(TEST_READY)
	@$(BIN)/python -m nox -s coverage -- $(ARGS)

test-rest: $(TEST_READY)
	@exec $(BIN)/python $(RUN_SESSIONS) rest

test-long: $(TEST_READY)
	@exec $(BIN)/python $(RUN_SESSIONS) $(if $(PART),long-$(PART),long)

test-kills: $(TEST_READY)
	@$(BIN)/python -m nox -s kills -- $(ARGS)

# test-rest includes both.
.PHONY: test-pythons test-second-leg
test-pythons: $(TEST_READY)
	@$(BIN)/python -m pytest -q $(TESTS)/unit/test_host_pythons.py

test-second-leg: $(TEST_READY)
	@$(BIN)/python -m pytest -q $(TESTS)/integration/test_oldest_ansible.py

.PHONY: format
format: $(TEST_READY)
	@$(BIN)/ruff check --fix && $(BIN)/ruff format && for script in message_stubs setting_files phase_files doc_tables results_schema starter; do $(BIN)/python scripts/$$script.py || exit; done

.PHONY: constraints
constraints: $(TEST_READY)
	@$(BIN)/python scripts/packages.py --update

.PHONY: clean
clean:
	@rm -rf .venv .cache .ansible .mypy_cache .pytest_cache .ruff_cache .hypothesis .coverage $(TESTS)/output $(OR_ADVISE)
