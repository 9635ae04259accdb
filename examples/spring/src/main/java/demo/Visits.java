package demo;

import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Counts the visits of pages. Each page is an object, which all instances share. */
@SpringBootApplication
@RestController
public class Visits {
  private static final int MAX_LISTED_PAGES = 1000;

  private final Miso miso;

  Visits(Miso miso) {
    this.miso = miso;
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Visits.class, arguments);
  }

  @PostMapping("/visits/{page}")
  long visit(@PathVariable String page) {
    return counter(page).add(1);
  }

  @PostMapping("/visits")
  List<Long> visitAll(@RequestBody List<String> pages) {
    // The first write to a page waits for the peers, so all writes start before any is awaited.
    List<CompletableFuture<Long>> counts =
        pages.stream().map(page -> counter(page).addAsync(1).toCompletableFuture()).toList();
    return counts.stream().map(CompletableFuture::join).toList();
  }

  @GetMapping("/visits/{page}")
  long count(@PathVariable String page) {
    return counter(page).getValue();
  }

  @GetMapping("/visits")
  Map<String, Long> list(@RequestParam(defaultValue = "") String prefix) {
    Map<String, Long> counts = new TreeMap<>();
    miso.scanObjects(prefix).stream().limit(MAX_LISTED_PAGES).forEach(page -> counts.put(page, count(page)));
    return counts;
  }

  private PNCounter counter(String page) {
    return miso.statefulObject(page).getPNCounter("visits");
  }
}
