"""Runs the manual's Python and the C++ example."""

import os
import re
import subprocess
import sys
from pathlib import Path

from support import ROOT, DatabaseTest

CHECKOUT = Path(__file__).resolve().parents[3]


class ManualTest(DatabaseTest):
    def test_each_program_prints_what_its_comments_say(self) -> None:
        for page in "tutorials/robot.md", "integrations/python.md":
            text = (CHECKOUT / "docs" / page).read_text(encoding="utf-8")
            program = "".join(re.findall(r"```python\n(.*?)```", text, re.DOTALL))
            expected = re.findall(r"print\(.*  # (.*)", program)
            self.assertTrue(expected)
            printed = subprocess.check_output([sys.executable, "-c", program], cwd=ROOT, text=True)
            self.assertEqual(expected, printed.splitlines())
        query = ["varve", "-d", "robot", "sql", "--csv", "SELECT count(*) FROM frames"]
        self.assertEqual(b"1", subprocess.check_output(query, cwd=ROOT).split()[-1])

    def test_the_cpp_example(self) -> None:
        home = os.environ.get("ARROW_HOME", sys.base_prefix)
        flags = [f"-I{home}/include", f"-L{home}/lib", f"-Wl,-rpath,{home}/lib", "-larrow", "-lpq"]
        source = CHECKOUT / "examples/cpp/arrow_columns.cpp"
        subprocess.check_call(["c++", "-std=c++20", source, *flags], cwd=ROOT)
        printed = subprocess.check_output([ROOT / "a.out", self.db.info.dsn], text=True)
        self.assertEqual("50000 fast readings, mean 1.25\n", printed)
