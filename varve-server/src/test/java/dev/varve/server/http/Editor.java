package dev.varve.server.http;

import org.junit.jupiter.api.BeforeEach;

/// Opens the SQL page before each test, and runs statements there.
abstract class Editor {
  static final String EDITOR = "document.querySelector('.CodeMirror').CodeMirror";
  static final String OUTPUT = "#sql-output";

  Workbench workbench;
  Browser browser;

  @BeforeEach
  void start(Workbench shared) {
    workbench = shared;
    browser = workbench.open("sql");
  }

  void write(String text) {
    browser.awaitTrue("document.getElementById('cancel').hidden");
    browser.script(
        "const e = " + EDITOR + "; e.setValue(arguments[0]); e.focus(); e.execCommand('goDocEnd')",
        text);
  }

  void run(String script, String expected) {
    write(script);
    browser.click("Run all");
    browser.awaitText(OUTPUT, expected);
  }
}
