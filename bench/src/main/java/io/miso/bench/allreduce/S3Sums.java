package io.miso.bench.allreduce;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/** An object for each partial sum, read several at a time. One listing has the thousand of a job. */
record S3Sums(Client s3, ExecutorService readers) implements Sums {
  @Override
  public void write(String job, String chunk, long partial) {
    s3.path("sums", job, chunk)
        .method(HttpMethod.PUT)
        .requestBody(Long.toString(partial))
        .execute();
  }

  @Override
  public long read(String job) {
    List<CompletableFuture<String>> partials = s3
        .path("sums")
        .query("prefix", job + "/")
        .responseAsXml()
        .childrenWithName("Contents")
        .stream()
        .map(object -> CompletableFuture.supplyAsync(
            () -> s3.path("sums", object.content("Key")).responseAsUtf8(), readers))
        .toList();
    return partials.stream()
        .map(CompletableFuture::join)
        .mapToLong(Long::parseLong)
        .sum();
  }
}
