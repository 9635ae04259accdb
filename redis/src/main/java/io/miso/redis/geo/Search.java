package io.miso.redis.geo;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.redis.command.Call;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.Reply;
import io.miso.redis.zset.SortedSets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the members within a shape, and returns or stores them. */
final class Search {

  private record Match(Scored entry, Point point, double distance, Unit unit) {}

  private static final Comparator<Match> BY_DISTANCE = Comparator.comparingDouble(Match::distance);

  private Search() {}

  static Reply execute(Call call, SearchOptions options) {
    List<Match> matches = options.set.isLive() ? selected(find(options), options) : List.of();
    Key target = options.target;
    if (target == null) {
      return new Reply.Array(
          matches.stream().map(match -> reply(match, options, call.protocol())).toList());
    }
    List<Scored> members = matches.stream()
        .map(match -> options.storesDistance
            ? new Scored(match.entry().member(), match.unit().convert(match.distance()))
            : match.entry())
        .toList();
    return SortedSets.store(call, target, members, options.event());
  }

  private static List<Match> find(SearchOptions options) {
    Point centre = requireNonNull(options.centre);
    Shape shape = requireNonNull(options.shape);
    List<Match> matches = new ArrayList<>();
    DecodedSize held = new DecodedSize();
    for (GridCell cell : Neighbourhood.cells(centre, shape)) {
      for (Scored entry : membersIn(cell, options.set)) {
        Point point = GridCell.ofScore(entry.score()).centre();
        if (shape.contains(centre, point)) {
          held.reserve(entry.member().weight());
          matches.add(new Match(entry, point, centre.distanceTo(point), shape.unit()));
          if (options.acceptsAny && matches.size() == options.count) {
            return matches;
          }
        }
      }
    }
    return matches;
  }

  private static List<Scored> membersIn(GridCell cell, ScoredSet set) {
    double first = (double) cell.firstScore();
    double end = (double) cell.endScore();
    return set.members()
        .subList(
            set.countWhile(each -> each.score() < first),
            set.countWhile(each -> each.score() < end));
  }

  private static List<Match> selected(List<Match> matches, SearchOptions options) {
    if (options.order != SearchOptions.Order.NONE) {
      matches.sort(
          options.order == SearchOptions.Order.ASCENDING ? BY_DISTANCE : BY_DISTANCE.reversed());
    }
    return options.count == 0 || options.count >= matches.size()
        ? matches
        : matches.subList(0, (int) options.count);
  }

  private static Reply reply(Match match, SearchOptions options, int protocol) {
    Reply member = Values.reply(match.entry().member());
    if (!options.hasDetails()) {
      return member;
    }
    List<Reply> details = new ArrayList<>(List.of(member));
    if (options.withDistance) {
      details.add(match.unit().reply(match.distance()));
    }
    if (options.withHash) {
      details.add(Reply.of((long) match.entry().score()));
    }
    if (options.withCoordinates) {
      details.add(match.point().reply(protocol));
    }
    return new Reply.Array(details);
  }
}
