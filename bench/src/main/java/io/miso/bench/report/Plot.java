package io.miso.bench.report;

import java.awt.Color;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.ChartEncoder;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.internal.chartpart.AxesChart;
import org.knowm.xchart.style.AxesChartStyler;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** Lines where the places of all figures are numbers, and bars where they are words. */
public final class Plot {
  private static final int WIDTH = 860;
  private static final int HEIGHT = 340;

  /** By Okabe and Ito: people who confuse red and green tell them apart. */
  private static final List<Integer> COLOURS =
      List.of(0x0072B2, 0xE69F00, 0x009E73, 0xCC79A7, 0x56B4E9, 0xD55E00, 0x000000);

  private final String title;
  private final String along;
  private final Map<String, Map<Object, Double>> figures = new LinkedHashMap<>();

  /** Takes what is shown, with its unit, and what the horizontal axis is. */
  public Plot(String title, String along) {
    this.title = title;
    this.along = along;
  }

  public Plot add(String series, Object place, double figure) {
    figures.computeIfAbsent(series, name -> new LinkedHashMap<>()).put(place, figure);
    return this;
  }

  String title() {
    return title;
  }

  boolean isEmpty() {
    return figures.isEmpty();
  }

  /** Writes an SVG and a PNG file of this name. */
  void draw(Path name) throws IOException {
    System.setProperty("java.awt.headless", "true");
    List<Object> places = figures.values().stream()
        .flatMap(each -> each.keySet().stream())
        .distinct()
        .toList();
    AxesChart<? extends AxesChartStyler, ?> chart =
        places.stream().allMatch(Number.class::isInstance) ? lines() : bars(places);
    chart.setTitle(title);
    chart.setXAxisTitle(along);
    AxesChartStyler style = chart.getStyler();
    style
        .setYAxisMin(0.0)
        .setPlotGridVerticalLinesVisible(false)
        .setLocale(Locale.ROOT)
        .setDecimalPattern("#,##0.##");
    style
        .setChartBackgroundColor(Color.WHITE)
        .setLegendVisible(figures.size() > 1)
        .setSeriesColors(COLOURS.stream().map(Color::new).toArray(Color[]::new));
    ChartEncoder.saveChart(chart, name.toString(), "png");
    ChartEncoder.saveChart(chart, name.toString(), "svg");
  }

  private XYChart lines() {
    XYChart chart = new XYChart(WIDTH, HEIGHT);
    figures.forEach((name, each) -> chart
        .addSeries(name, List.copyOf(each.keySet()), List.copyOf(each.values()))
        .setMarker(SeriesMarkers.NONE));
    return chart;
  }

  private CategoryChart bars(List<Object> places) {
    CategoryChart chart = new CategoryChart(WIDTH, HEIGHT);
    figures.forEach((name, each) -> chart.addSeries(
        name,
        places,
        places.stream().map(place -> each.getOrDefault(place, 0.0)).toList()));
    return chart;
  }
}
