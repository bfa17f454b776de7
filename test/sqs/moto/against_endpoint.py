"""A pytest plugin that sends moto's tests to AWS_ENDPOINT_URL, and prints each result as JSON."""

import contextlib
import json
import os

# In this mode, the tests that need moto's own clock or memory skip themselves.
os.environ["TEST_SERVER_MODE"] = "true"

import moto
import moto.core
import pytest

moto.mock_aws = lambda test=None: test or contextlib.nullcontext()
moto.core.DEFAULT_ACCOUNT_ID = "000000000000"


@pytest.fixture
def account_id():
    """moto's own fixture asks STS."""
    return moto.core.DEFAULT_ACCOUNT_ID


def pytest_runtest_logreport(report):
    if report.when == "call" or not report.passed:
        result = {"name": report.head_line, "outcome": report.outcome, "why": report.longreprtext}
        print("\nresult", json.dumps(result))


def pytest_sessionfinish(session):
    # The caller decides which failures are expected.
    if session.exitstatus == pytest.ExitCode.TESTS_FAILED:
        session.exitstatus = pytest.ExitCode.OK
