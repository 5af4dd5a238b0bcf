#include <gtest/gtest.h>

#include "harness/run/load_controller.h"
#include "harness/store/coverage_file.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST(Calibration, TimeoutsAndStepsFollowTheSystemAndTheMachine) {
  const Calibration quick = calibrate({milliseconds(2), milliseconds(150), {}, 1000}, 1000, true);
  EXPECT_EQ(quick.read_timeout, milliseconds(100));
  EXPECT_EQ(quick.time_scale, 1);
  EXPECT_EQ(quick.rate, 1000);

  const Calibration slow = calibrate({milliseconds(2), seconds(3), {}, 1000}, 1000, true);
  EXPECT_EQ(slow.read_timeout, milliseconds(600));
  EXPECT_EQ(slow.time_scale, 5);

  const Measured busy{milliseconds(150), milliseconds(300), {}, 500};
  EXPECT_EQ(calibrate(busy, 3000, true).read_timeout, milliseconds(450));
  EXPECT_EQ(calibrate(busy, 3000, true).rate, 450);
  EXPECT_EQ(calibrate(busy, 3000, false).rate, 3000) << "the user asked for it";
  EXPECT_EQ(calibrate(busy, 0, true).rate, 0);
}

TEST(Calibration, ARecordedOneSetsTheRateAndTheReadTimeoutOfALoad) {
  const TemporaryFolder folder;
  const Calibration recorded = calibrate({milliseconds(90), seconds(1), {}, 500}, 3000, true);
  write_coverage_file(folder.path(), {.calibration = recorded});
  RunSpec spec{.rate = 3000};
  spec.calibrates_timeouts = true;
  spec.calibration = read_coverage_file(folder.path()).calibration;
  LoadController controller(spec, {});
  EXPECT_EQ(controller.calibration(), recorded);
  const Gen load = controller.pace(repeat(
      [](const Context& context) { return Op{.f = context.worker == 0 ? "read" : "write"}; }));
  Rng rng(1);
  Nanos last{};
  for (int i = 0; i < 4500; ++i)
    last = std::get<Op>(load->next({.worker = i % 2, .rng = rng})).time;
  EXPECT_NEAR(std::chrono::duration<double>(last).count(), 10, 0.5);
  EXPECT_EQ(load->patience(0), milliseconds(270));
  EXPECT_EQ(load->patience(1), Nanos::max());
}

}  // namespace
}  // namespace clew
