package heartbeat4j.live.bench;

import heartbeat4j.live.bench.Trial.Course;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Plots the outage of one virtual IP after a power cut against the heartbeat interval, as a log-log
 * SVG with a line for each {@link Product}.
 */
final class SpeedPlot {
  private static final int WIDTH = 640;
  private static final int HEIGHT = 400;
  private static final int LEFT = 70;
  private static final int RIGHT = 30;
  private static final int TOP = 30;
  private static final int BOTTOM = 50;
  private static final List<Integer> BEATS = List.of(10, 30, 100, 300, 1000);
  private static final List<Integer> GAPS = List.of(10, 30, 100, 300, 1000, 3000, 10_000);

  private static final Map<Product, String> COLOURS =
      Map.of(
          Product.HEARTBEAT4J, "#c0392b",
          Product.HEARTBEAT, "#7f8c8d",
          Product.KEEPALIVED, "#2471a3");

  private final StringBuilder svg = new StringBuilder();

  private SpeedPlot() {}

  static String of(SpeedTable table) {
    Map<Product, Map<Long, Duration>> lines = new EnumMap<>(Product.class);
    table
        .trials()
        .forEach((trial, gaps) -> {
          if (trial.what() == Course.POWER_CUT
              && trial.addresses() == 1
              && trial.setup() == Trial.Setup.EQUAL) {
            gaps.forEach((product, all) ->
                lines
                    .computeIfAbsent(product, _ -> new TreeMap<>())
                    .put(trial.beat().toMillis(), SpeedTable.median(all)));
          }
        });
    return new SpeedPlot().draw(lines);
  }

  private String draw(Map<Product, Map<Long, Duration>> lines) {
    add(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" "
            + "font-family=\"sans-serif\" font-size=\"12\">",
        WIDTH, HEIGHT);
    add("<rect width=\"%d\" height=\"%d\" fill=\"white\"/>", WIDTH, HEIGHT);
    for (int beat : BEATS) {
      gridLine(x(beat), TOP, x(beat), HEIGHT - BOTTOM);
      text(x(beat), HEIGHT - BOTTOM + 18, "middle", "" + beat);
    }
    for (int gap : GAPS) {
      gridLine(LEFT, y(gap), WIDTH - RIGHT, y(gap));
      text(LEFT - 8, y(gap) + 4, "end", "" + gap);
    }
    text((LEFT + WIDTH - RIGHT) / 2.0, HEIGHT - 12, "middle", "Heartbeat interval, ms");
    text(LEFT - 8, TOP - 12, "start", "Median outage after a power cut, ms");
    lines.forEach(this::draw);
    add("</svg>");
    return svg.toString();
  }

  private void draw(Product product, Map<Long, Duration> points) {
    points.values().removeIf(SpeedTable.NEVER::equals);
    String colour = COLOURS.get(product);
    double radius = product == Product.KEEPALIVED ? 2.5 : 4.5;
    double lastX = -1;
    double lastY = -1;
    for (Map.Entry<Long, Duration> point : points.entrySet()) {
      double x = x(point.getKey());
      double y = y(point.getValue().toNanos() / 1e6);
      if (lastX >= 0) {
        series(product, lastX, lastY, x, y);
      }
      add("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"%s\" fill=\"%s\"/>", x, y, radius, colour);
      lastX = x;
      lastY = y;
    }
    drawLegendEntry(product);
  }

  /** The lines are too close to label, so the legend is in the corner that no line reaches. */
  private void drawLegendEntry(Product product) {
    double y = TOP + 22 + 20 * product.ordinal();
    series(product, LEFT + 14, y, LEFT + 54, y);
    text(LEFT + 62, y + 4, "start", product.toString());
  }

  /** keepalived's line is dashed, because it would otherwise hide that of heartbeat4j. */
  private void series(Product product, double x1, double y1, double x2, double y2) {
    add(
        "<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"%s\" "
            + "stroke-width=\"2\" stroke-dasharray=\"%s\"/>",
        x1, y1, x2, y2, COLOURS.get(product), product == Product.KEEPALIVED ? "6 6" : "none");
  }

  private static double x(double beat) {
    return scale(beat, BEATS, LEFT, WIDTH - RIGHT);
  }

  private static double y(double gap) {
    return scale(gap, GAPS, HEIGHT - BOTTOM, TOP);
  }

  private static double scale(double value, List<Integer> marks, double from, double to) {
    double share =
        Math.log(value / marks.getFirst()) / Math.log(marks.getLast() / (double) marks.getFirst());
    return from + share * (to - from);
  }

  private void gridLine(double x1, double y1, double x2, double y2) {
    add(
        "<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"#dddddd\"/>",
        x1, y1, x2, y2);
  }

  private void text(double x, double y, String anchor, String words) {
    add("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>", x, y, anchor, words);
  }

  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
