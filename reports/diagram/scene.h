#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/diagram/diagram.h"
#include "reports/results/defects.h"

namespace clew {
struct LogLine;
struct NodeActivity;
}  // namespace clew

// What a diagram shows, before it has coordinates. A lane is the index of a node.
namespace clew::diagram {

inline constexpr int no_lane = -1;

// A row of text beside the lanes.
struct Note {
  enum class Kind : std::uint8_t {
    mark,
    log,
    fault,
    heal,
    leader,
    election,
    stop,
    start,
    call,
    symptom
  };

  Kind kind = Kind::mark;
  Nanos at{};
  int lane = no_lane;
  std::string text{};
  std::string fault{};  // For its colour.

  bool is_bold() const {
    return kind == Kind::symptom || kind == Kind::election || kind == Kind::fault;
  }
};

struct Period {
  enum class Kind : std::uint8_t {
    leads,
    paused,
    partly_stopped,  // The rest of the node runs.
    down,
    fault,
    call,
    wrong_call,
    fsync,
    failed_fsync
  };

  Kind kind = Kind::leads;
  Nanos from{}, to{};
  int lane = no_lane;
  std::string text{};
  std::string fault{};
};

struct Arrow {
  enum class Fate : std::uint8_t { delivered, held, dropped };

  int from = 0, to = 0;
  Nanos sent{}, arrived = never;  // never: its arrival is not drawn.
  Fate fate = Fate::delivered;
  bool leads_to_symptom = false;
  std::string label{};
  bool has_term = false;
};

// A stretch in which nothing is drawn.
struct Fold {
  Nanos from{};
  std::string text{};
};

struct Scene {
  std::vector<std::string> nodes{};
  DiagramWindow window{};
  std::vector<Note> notes{};
  std::vector<Period> periods{};
  std::vector<Arrow> arrows{};
  std::vector<Fold> folds{};
  std::vector<std::string> remarks{};    // Sentences for the caption.
  std::vector<std::string> roles{};      // Of each lane; empty if there are none.
  std::vector<std::string> concerned{};  // The nodes that the finding is about.
  std::string group{};                   // Likewise. Only its leaders are drawn.

  int lane_of(const std::string& node) const;
  bool covers(Nanos from, Nanos to) const { return from <= window.to && to >= window.from; }
  bool covers(Nanos at) const { return covers(at, at); }
};

// The steps, in their order. Each adds a bounded number of things, and says what it left out.
void add_moments(Scene& scene, const Results& results, const RuledFinding* subject,
                 const std::vector<NodeActivity>& activity);
// `usual` are the lines of a longer stretch, which tell how rare a line is.
void add_log_lines(Scene& scene, const std::vector<LogLine>& lines,
                   const std::vector<LogLine>& usual);
void add_messages(Scene& scene, const std::vector<NodeActivity>& activity);
std::string scene_svg(const Scene& scene, const std::string& title, bool is_narrow);

// The stretch before `end` whose messages a diagram has room for.
DiagramWindow close_up(const std::vector<NodeActivity>& activity, Nanos end);

}  // namespace clew::diagram
