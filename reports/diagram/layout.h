#pragma once

#include <map>
#include <string>
#include <vector>

#include "reports/diagram/scene.h"

namespace clew::diagram {

// Where the parts of a scene go. A message takes microseconds and a partition seconds, so y keeps
// only the order of events, and gives each the room that its text needs.
struct Layout {
  static constexpr double top = 40, line_height = 14, label_size = 10, stub_drop = 9;

  struct Row {
    double y = 0, text_y = 0;
    std::vector<std::string> lines{};
  };
  struct Flight {
    double sent = 0, arrived = 0;
    bool has_label = true;  // One label serves the copies of a broadcast.
    double label_x = 0;     // Of its left end.
  };

  // Narrow: each note goes beneath its moment, in place of a column beside the lanes.
  Layout(const Scene& scene, bool narrow);

  double x_of(int lane) const { return first_lane + lane_gap * lane; }
  double y_of(Nanos time) const;

  bool is_narrow = false;
  double first_lane = 0, lane_gap = 0, faults_x = 0, notes_x = 0, width = 0, bottom = 0;
  // Parallel to the scene's.
  std::vector<Row> notes{}, folds{};
  std::vector<Flight> arrows{};
  std::map<Nanos, double> ys{};
};

}  // namespace clew::diagram
