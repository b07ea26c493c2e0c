"""Runs the headline benchmarks with an earlier release and with this tree in turns, and prints the ratios."""

import argparse
import json
import shlex
import statistics
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Report = dict[str, Any]


@dataclass(frozen=True)
class Benchmark:
    """The arguments of a `chaos` command, and how each figure is taken from its report."""

    arguments: str
    figures: dict[str, Callable[[Report], float]]


def polling_cpu_us(report: Report) -> float:
    """Returns the CPU time of all nodes for one reading."""
    usage = report["usage"]
    seconds = sum(process["cpu_s"] for process in usage["processes"] if process["name"].startswith("n"))
    return float(seconds * 1e6 / (report["rates"]["answered"] * usage["passed_s"]))


RUN_FIGURES: dict[str, Callable[[Report], float]] = {
    "time of the run, s": lambda report: report["rows"][-1]["seconds"],
    "peak memory, MB": lambda report: report["rows"][-1]["peak_mb"],
    "its rise during the run, MB": lambda report: report["rows"][-1]["rise_mb"],
}
BENCHMARKS = {
    "steady": Benchmark(
        "steady --seconds 120",
        {
            "committed, readings/s": lambda report: report["rates"]["committed"],
            "p99, ms": lambda report: report["latency"]["p99_ms"],
            "CPU of the nodes for a reading, us": polling_cpu_us,
        },
    ),
    "push": Benchmark(
        "push --seconds 120",
        {
            "acknowledged, telegrams/s": lambda report: report["telegrams_per_second"],
            "p99, ms": lambda report: report["p99_ms"],
            "CPU of the nodes for a message, us": lambda report: report["cpu_us_per_message"],
            "peak memory, MB": lambda report: max(report["peak_mb"].values()),
        },
    ),
    "billing": Benchmark("billing", RUN_FIGURES),
    "sharing": Benchmark("billing --homes 100000", RUN_FIGURES),
}


def measure(chaos: Path, hearth: Path, arguments: list[str]) -> Report:
    """Runs one benchmark once. Ends the program if a reading is lost or a result is wrong."""
    command = [str(chaos), *arguments, "--json", "--hearth", str(hearth)]
    print("==", shlex.join(command), file=sys.stderr)
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        sys.exit(f"{done.stdout}bench-compare: the benchmark has failed with {hearth}")
    report: Report = json.loads(done.stdout)
    return report


def with_overrides(arguments: list[str], overrides: list[str]) -> list[str]:
    """Returns `arguments` with `overrides`, which replace the options of the same names."""
    kept = list(arguments)
    for option in overrides:
        if option.startswith("--") and option in kept:
            place = kept.index(option)
            del kept[place : place + 2]
    return kept + overrides


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("earlier", type=Path, help="the folder with the earlier release's hearth")
    parser.add_argument("present", type=Path, help="the folder with this tree's hearth and chaos")
    parser.add_argument("--only", choices=BENCHMARKS, help="one benchmark; further options are passed to it")
    parser.add_argument("--rounds", type=int, default=2, help="runs of each program; their median counts")
    options, overrides = parser.parse_known_args()
    if overrides and not options.only:
        parser.error(f"{shlex.join(overrides)}: name the benchmark that takes this with --only")
    if options.rounds < 1:
        parser.error(f"--rounds {options.rounds} measures nothing: ask for at least 1")
    print("| benchmark | figure | earlier | now | ratio |\n|---|---|---:|---:|---:|", flush=True)
    for name in [options.only] if options.only else BENCHMARKS:
        arguments = with_overrides(BENCHMARKS[name].arguments.split(), overrides)
        earlier: list[Report] = []
        present: list[Report] = []
        turns = [(earlier, options.earlier), (present, options.present)]
        for _ in range(options.rounds):
            for reports, folder in turns:
                reports.append(measure(options.present / "chaos", folder / "hearth", arguments))
            # Neither program always runs first.
            turns.reverse()
        for label, figure in BENCHMARKS[name].figures.items():
            before = statistics.median(map(figure, earlier))
            now = statistics.median(map(figure, present))
            ratio = f"{now / before:.2f}" if before else ""
            print(f"| {name} | {label} | {before:.1f} | {now:.1f} | {ratio} |", flush=True)


if __name__ == "__main__":
    main()
