package dev.varve.cli.diagnosis;

import dev.varve.cli.console.JsonLine;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.Store;
import dev.varve.kv.WriteVolume;

/// The write volume that `stats` and `doctor` report.
record DiskWrites(WriteVolume volume) {
  /// Chooses the longer of this process's measurement and the saved one.
  static DiskWrites of(Store store) {
    WriteVolume own = store.writeVolume();
    return new DiskWrites(
        store
            .savedWriteVolume()
            .filter(saved -> own.logBytes() == 0 || saved.elapsed().compareTo(own.elapsed()) > 0)
            .orElse(own));
  }

  String text() {
    return volume.logBytes() == 0 || volume.bytesPerDay() == 0
        ? "not measured; a process must write for ten minutes"
        : Amounts.bytes(volume.bytesPerDay())
            + ", from "
            + Amounts.bytes(volume.logBytes())
            + " of log and "
            + Amounts.bytes(volume.dataBytes())
            + " of data in "
            + Amounts.time(volume.elapsed());
  }

  JsonLine addTo(JsonLine line) {
    return line.put("writtenBytesPerDay", volume.bytesPerDay())
        .put("writtenLogBytes", volume.logBytes())
        .put("writtenDataBytes", volume.dataBytes())
        .put("writtenMillis", volume.elapsed().toMillis());
  }
}
