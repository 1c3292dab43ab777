package dev.varve.lifetime.report;

import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.Rectangle;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Path;
import javax.imageio.ImageIO;
import org.jfree.chart.JFreeChart;
import org.jfree.chart.axis.AxisSpace;
import org.jfree.chart.axis.LogarithmicAxis;
import org.jfree.chart.axis.NumberAxis;
import org.jfree.chart.plot.IntervalMarker;
import org.jfree.chart.plot.XYPlot;
import org.jfree.chart.renderer.xy.XYLineAndShapeRenderer;
import org.jfree.chart.ui.Layer;
import org.jfree.data.xy.XYSeries;
import org.jfree.data.xy.XYSeriesCollection;

/// Draws each measure over time. Injected faults are shaded.
public final class Chart {
  private static final int WIDTH = 1400;
  private static final int HEIGHT = 230;

  private Chart() {}

  public static void write(Journal journal, Path png) throws IOException {
    BufferedImage image =
        new BufferedImage(WIDTH, HEIGHT * Measure.values().length, BufferedImage.TYPE_INT_RGB);
    Graphics2D graphics = image.createGraphics();
    for (Measure measure : Measure.values()) {
      JFreeChart chart = new JFreeChart(plot(journal, measure));
      chart.setBackgroundPaint(Color.WHITE);
      chart.draw(graphics, new Rectangle(WIDTH, HEIGHT));
      graphics.translate(0, HEIGHT);
    }
    ImageIO.write(image, "png", png.toFile());
  }

  private static XYPlot plot(Journal journal, Measure measure) {
    XYSeriesCollection lines = new XYSeriesCollection();
    journal
        .series(measure)
        .forEach(
            (source, values) -> {
              XYSeries line = new XYSeries(source);
              values.forEach((second, value) -> line.add(second / 60.0, Math.max(1, value)));
              lines.addSeries(line);
            });
    NumberAxis time = new NumberAxis("minutes");
    time.setRange(0, journal.now() / 60);
    XYPlot plot =
        new XYPlot(
            lines,
            time,
            measure == Measure.LATENCY
                ? new LogarithmicAxis(measure.label)
                : new NumberAxis(measure.label),
            new XYLineAndShapeRenderer(true, false));
    AxisSpace margin = new AxisSpace();
    margin.setLeft(70);
    plot.setFixedRangeAxisSpace(margin);
    for (Journal.Event event : journal.events) {
      if (event.fault) {
        plot.addDomainMarker(
            new IntervalMarker(
                event.start / 60, Math.min(event.end, journal.now()) / 60, new Color(0xe4e4e4)),
            Layer.BACKGROUND);
      }
    }
    return plot;
  }
}
