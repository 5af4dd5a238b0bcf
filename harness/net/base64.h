#pragma once

#include "harness/io/base64.h"  // Clients written for 0.1 and 0.2 include it from here.
