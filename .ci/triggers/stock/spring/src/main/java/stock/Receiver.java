package stock;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;

/** A Spring controller with the default converters. Prints each event's data. */
@SpringBootApplication
@RestController
public class Receiver {
  public static void main(String[] args) {
    SpringApplication.run(Receiver.class, "--server.port=" + args[0]);
  }

  @PostMapping("/")
  void receive(@RequestBody JsonNode data) {
    System.out.println(data);
  }
}
