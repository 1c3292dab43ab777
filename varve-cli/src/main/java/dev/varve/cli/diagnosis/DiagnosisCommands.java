package dev.varve.cli.diagnosis;

import dev.varve.cli.command.Subcommand;
import java.util.List;

/// The subcommands of this package.
public final class DiagnosisCommands {
  /// In the order that help lists them.
  public static final List<Subcommand> ALL =
      List.of(
          new Subcommand("stats", StatsCommand::new),
          new Subcommand("doctor", DoctorCommand::new),
          new Subcommand("verify", VerifyCommand::new),
          new Subcommand("inspect", InspectCommand::new),
          new Subcommand("salvage", SalvageCommand::new));

  private DiagnosisCommands() {}
}
